package org.carrel.domain.node;

import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Workload;

/// An action that the agent must perform after a state transition. The agent reports the result as a `NodeEvent`.
public sealed interface NodeEffect {
    /// Records the intent in the journal, launches the workload and records its handle. The result is `Launched` or
    /// `LaunchFailed`.
    record Launch(Session session, App app) implements NodeEffect {}

    /// Persists the new owner of a claimed warm session. The result is one of these events:
    /// * `ProbeSucceeded` if the owner was persisted
    /// * `Gone` if the workload has exited
    /// * `ProbeFailed` if the owner could not be persisted. The session must then not be used
    record Claim(Session session, Workload workload) implements NodeEffect {}

    /// Probes the workload until it responds or its deadline passes. The result is `ProbeSucceeded`, `ProbeFailed`
    /// or `Gone`.
    record Probe(Session session, Workload workload) implements NodeEffect {}

    /// Persists the fact that the session is ready.
    record PersistReady(Session session) implements NodeEffect {}

    /// Stops the workload as its app kind requires. The result is `Gone` once all its processes have exited.
    /// @param hard whether to force the stop, because a graceful stop has timed out
    record Stop(Session session, Workload workload, boolean hard) implements NodeEffect {}

    /// Cleans up after an ended session and persists its end. No result is reported.
    record Clean(Session session, Optional<Workload> workload) implements NodeEffect {}

    /// Kills a workload that started after the node had given up waiting for the launch. No result is reported.
    record Discard(SessionId id, Workload workload) implements NodeEffect {}

    /// Deletes the log and the record of a session that is no longer needed.
    record Forget(SessionId id) implements NodeEffect {}
}
