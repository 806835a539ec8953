package org.carrel.domain.session;

import java.util.OptionalLong;
import org.carrel.domain.machine.Endpoint;

/// The unit that a launcher started for a session, such as a process group or a container.
/// @param endpoint the address on which the workload listens or will listen
/// @param pid the ID of the main process if it runs on this node, for display only
/// @param hasSecrets whether the workload was started with its owner's personal secrets
public record Workload(Handle handle, Endpoint endpoint, OptionalLong pid, boolean hasSecrets) {
    public Workload(Handle handle, Endpoint endpoint, OptionalLong pid) {
        this(handle, endpoint, pid, false);
    }
}
