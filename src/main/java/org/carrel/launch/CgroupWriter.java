package org.carrel.launch;

import java.io.IOException;
import java.util.Optional;
import org.carrel.domain.session.SessionId;

/// The operations on memory cgroups that need privileges.
public interface CgroupWriter {
    enum Step {
        /// Moves memory to swap for a fraction of a second.
        PAGE_OUT,
        /// Makes the kernel kill a process if memory and swap together exceed the limit.
        ENFORCE_LIMIT
    }

    /// Returns the cgroup that carries the node's cap, which may not exist before the first session starts.
    /// @param isForContainers whether the container engine must be able to use the cgroup
    /// @return empty if sessions cannot be capped
    Optional<Cgroup> capGroup(boolean isForContainers) throws IOException;

    /// Sets the cap for a container that is about to start. The cap stays until the session's files are deleted.
    void prepareCap(SessionId id, long capBytes) throws IOException;

    /// @return whether the kernel finished the step, instead of running out of time
    /// @throws IOException if the cgroup is not the session's, or cannot be changed
    boolean run(Step step, SessionId id, Cgroup cgroup) throws IOException;
}
