package org.carrel.server.metrics;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.cluster.view.SessionChanges;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;

/// Counts the sessions that start and end. This class watches the node's `View`, so the agent does not need to report
/// to it. Sessions that were already running before this Carrel process are not counted as started.
public final class SessionMetricsRecorder implements AutoCloseable {
    private enum Phase {
        BEFORE_READY,
        /// The session waits for an engine.
        QUEUED,
        RUNNING,
        ENDED
    }

    private final Metrics metrics;
    private final InstantSource clock;
    private final Instant startedAt;
    private final Map<SessionId, Phase> seen = new ConcurrentHashMap<>();
    /// When sessions left an engine's queue. The wait is not part of the startup time.
    private final Map<SessionId, Instant> leftQueue = new ConcurrentHashMap<>();

    private boolean first = true;
    private final SessionChanges changes = new SessionChanges();
    private final ViewFollower views;

    public SessionMetricsRecorder(Views views, Metrics metrics, InstantSource clock) {
        this.metrics = metrics;
        this.clock = clock;
        startedAt = clock.instant();
        this.views = ViewFollower.ofSessions("session-tally", views, this::count);
    }

    /// Returns the number of tracked sessions.
    public int sessions() {
        return seen.size();
    }

    @Override
    public void close() {
        views.close();
    }

    private void count(View view) {
        SessionChanges.Difference difference = changes.advanceTo(view);
        difference.changed().forEach(this::count);
        difference.removed().forEach(seen::remove);
        difference.removed().forEach(leftQueue::remove);
        first = false;
    }

    private void count(Session session) {
        // A session that is canceled in the queue has never run.
        if (seen.get(session.id()) == Phase.QUEUED && session.state() instanceof SessionState.Draining) return;
        Phase now = phase(session.state());
        Phase before = seen.put(session.id(), now);
        if (first || now == before) return;
        if (before == Phase.QUEUED) leftQueue.put(session.id(), clock.instant());
        boolean wasRunning = before == Phase.RUNNING;
        boolean isShortJob = !wasRunning && session.jobExitStatus().isPresent();
        if ((now == Phase.RUNNING || isShortJob) && isOurStart(session))
            metrics.started(
                    session.app(),
                    Duration.between(leftQueue.getOrDefault(session.id(), session.since()), clock.instant()));
        if (session.state() instanceof SessionState.Ended ended) {
            if (wasRunning || isShortJob) metrics.ended(session.app(), ended.end());
            else metrics.startFailed(session.app(), ended.end());
        }
    }

    private boolean isOurStart(Session session) {
        return !session.since().isBefore(startedAt);
    }

    private static Phase phase(SessionState state) {
        return switch (state) {
            case SessionState.Reserved _, SessionState.Starting _ ->
                state.queue().isPresent() ? Phase.QUEUED : Phase.BEFORE_READY;
            case SessionState.Ready _, SessionState.Draining _ -> Phase.RUNNING;
            case SessionState.Ended ended -> Phase.ENDED;
        };
    }
}
