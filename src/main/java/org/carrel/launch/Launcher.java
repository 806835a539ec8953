package org.carrel.launch;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Termination;

/// Starts workloads that outlive the Carrel process, and finds them again by their handles. The contract test is
/// `LauncherContract`.
///
/// Nothing in this interface assumes that a workload's process or files are on this machine. Operations that only some
/// launchers support are capabilities: [LocalLauncher], [LocalProcesses], [StartupFiles], [UserHomes], [AppImages],
/// [AttachedServer], [GuestSessions], [MemoryAccounting], [MemoryControl] and [ForkingServers].
public interface Launcher extends AutoCloseable {
    /// Returns the name that identifies this launcher in stored handles.
    String name();

    /// Returns whether this launcher handles the app. The first launcher that returns true is used.
    boolean supports(App app);

    /// Chooses the paths and the endpoint of a new session, from which its kind plans the launch. Creates nothing.
    Location locate(SessionId id, App app, EndpointType type) throws IOException;

    /// Starts the workload as a detached process. Returns as soon as a handle exists, without waiting for the
    /// workload to become ready.
    /// @throws LaunchException with a message for the user and advice for the administrator
    Handle launch(LaunchSpec spec) throws LaunchException, InterruptedException;

    /// Returns the workload's status. A workload that reuses the pid or name of an earlier one must not be mistaken
    /// for it.
    WorkloadStatus status(Handle handle);

    /// Returns the workloads whose [#status] must be checked. A launcher that is notified of exits leaves out the
    /// workloads that are certainly alive.
    /// @param running an immutable set of all workloads to watch, which replaces the set of the previous call
    default Collection<Handle> possiblyEnded(Set<Handle> running) {
        return running;
    }

    /// Finds all of Carrel's workloads in this launcher, including those without a session record.
    List<Found> scan() throws IOException;

    /// Sends a signal to all processes of the workload. Immediately before that, the launcher verifies that the
    /// handle still refers to the same process. If the workload has exited, nothing happens.
    void signal(Handle handle, Signal signal) throws IOException;

    /// Returns the CPU time and memory of the whole process tree.
    Usage usage(Handle handle) throws IOException;

    /// Returns the session's standard output and standard error, which stay readable until `forget`.
    WorkloadLog output(SessionId id);

    /// Removes the sockets, temporary files and stray processes of an ended workload. The log is kept.
    void clean(SessionId id, Handle handle) throws IOException;

    /// Deletes all data of an ended session, including its log.
    void forget(SessionId id) throws IOException;

    /// Returns an optional capability. A launcher normally offers one by implementing its interface.
    default <T> Optional<T> capability(Class<T> type) {
        return type.isInstance(this) ? Optional.of(type.cast(this)) : Optional.empty();
    }

    /// Closes the launcher and leaves its workloads running.
    @Override
    default void close() {}

    /// @param directory the session's directory as the app sees it, which contains `tmp/` and the startup files.
    ///     `launch` creates the directory, and only the launcher writes to it
    /// @param appEndpoint the address on which the app listens, as the app sees it
    /// @param nodeEndpoint the address on this machine through which Carrel reaches the app
    record Location(String directory, Endpoint appEndpoint, Endpoint nodeEndpoint) {}

    enum EndpointType {
        /// The launcher assigns an `Endpoint.Unix`.
        SOCKET,
        /// The launcher assigns an `Endpoint.Tcp`, which is trusted only after `LocalProcesses.listener` confirms that
        /// the session listens on it.
        PORT
    }

    record Found(SessionId id, Handle handle) {}

    sealed interface WorkloadStatus {
        record Alive() implements WorkloadStatus {}

        /// No process is running, but the next request starts one. Examples are a suspended R session and a
        /// session that has not been used yet.
        record Suspended() implements WorkloadStatus {}

        /// @param status the exit code, or 128 plus the signal number
        record Exited(int status) implements WorkloadStatus {}

        /// The workload ended without an exit status. Either the machine restarted, or the wrapper process that
        /// records the status was also killed.
        record Vanished() implements WorkloadStatus {}

        /// An engine has not started the workload yet. The start timeout does not run in the meantime.
        record Waiting(QueueStatus queue) implements WorkloadStatus {}

        /// An engine ended the workload, or will never start it.
        record Terminated(Termination termination) implements WorkloadStatus {}
    }
}
