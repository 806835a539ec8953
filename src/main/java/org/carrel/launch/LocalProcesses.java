package org.carrel.launch;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Handle;

/// The capability of a launcher whose workloads are processes on this machine.
public interface LocalProcesses {
    /// Returns the pid of the workload's main process for display, or empty if it is unknown.
    OptionalLong pid(Handle handle);

    /// Restores the normal scheduling priority of a workload that has become ready. If the machine allows raising
    /// priorities, workloads run at a lower priority until they are ready.
    default void onReady(Handle handle) throws IOException {}

    /// Returns the activity that the workload records in its status files, if it keeps such files.
    default Optional<Activity> activity(Handle handle) throws IOException {
        return Optional.empty();
    }

    /// @param working whether the workload is computing, even if no user is connected
    /// @param saving whether the workload is saving its state before it exits
    /// @param lastUse when the user last used the workload, if known
    /// @param project the directory of the current project, for display
    record Activity(boolean working, boolean saving, Optional<Instant> lastUse, Optional<String> project) {}

    /// Determines who is listening on the workload's loopback port. If an unrelated process bound the port first,
    /// that process would receive the users' requests. To be safe, a launcher that cannot identify the listener
    /// returns `STRANGER`.
    default Listener listener(Handle handle, Endpoint.Tcp endpoint) throws IOException {
        return Listener.STRANGER;
    }

    /// The listener on a workload's loopback port: none, the workload itself or an unrelated process.
    enum Listener {
        NOBODY,
        WORKLOAD,
        STRANGER
    }
}
