package org.carrel.launch.engine;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.AlertSource;
import org.carrel.domain.app.App;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.LaunchException;
import org.carrel.launch.Launcher;

/// A scheduler that runs sessions on its own machines, such as Kubernetes or Slurm (docs/adr/0066). An implementation
/// only talks to the scheduler. `EngineLauncher` does everything that engines have in common.
///
/// An engine must open, and `status` must return at once, even while the scheduler is unreachable.
public interface Engine extends AlertSource, AutoCloseable {
    /// Returns the value of the `engine` setting that selects this engine.
    String name();

    /// Returns why this node can never run the app and what to do. An outage is not such a problem.
    Optional<String> problem(App app);

    /// Chooses the session's directory as the app sees it. The directory will contain the startup files, `tmp/`,
    /// and `run/`, where the app creates its socket `s`.
    String directory(SessionId id);

    /// Returns how long a session may wait before Carrel gives up.
    Duration queueTimeout();

    /// Creates the pod or job, and starts to track it. This method is called at most once for each session. If
    /// the scheduler's answer is lost, it returns normally, and `status` later shows what happened.
    /// @throws LaunchException only if it is certain that no pod or job was created
    void submit(Submission submission) throws LaunchException, InterruptedException;

    /// Resumes tracking after Carrel has restarted. The pod or job may never have been created.
    void track(SessionId id, Owner user, Instant submittedAt);

    /// Returns the last known status of a tracked session, or empty if the scheduler has not reported any. An end
    /// is final, and is returned only if the scheduler has confirmed it.
    Optional<Launcher.WorkloadStatus> status(SessionId id);

    /// Reports that `carrel inside` has connected or disconnected, so that an engine can poll less or more often.
    default void onConnectionChange(SessionId id, boolean isConnected) {}

    /// Returns when the scheduler will end the session.
    default Optional<Instant> timeLimit(SessionId id) {
        return Optional.empty();
    }

    /// Returns the last lines of the output and events that only the scheduler has. This method may block briefly.
    default List<String> output(SessionId id, int lines) {
        return List.of();
    }

    /// Works like `status` for a user's job. The engine may report the end later, so that the log is complete.
    default Optional<Launcher.WorkloadStatus> jobStatus(SessionId id) {
        return status(id);
    }

    /// Works like `output` for a user's job. Scripts read a job's log, so it must have no changing status lines.
    default List<String> jobOutput(SessionId id, int lines) {
        return output(id, lines);
    }

    /// Returns the sessions for which this node has anything in the scheduler, whether or not they are tracked. The
    /// result comes from memory, and is empty until the scheduler has answered.
    Set<SessionId> list();

    /// Ends the pod or job, deletes what belongs to it except the home, and stops tracking it.
    /// @throws IOException if anything may be left or may still appear. The caller then tries again later
    void remove(SessionId id) throws IOException, InterruptedException;

    @Override
    void close();
}
