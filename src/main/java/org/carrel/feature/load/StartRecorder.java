package org.carrel.feature.load;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Threads;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.server.health.FailedStartAlerts;

/// Records how long users wait for their sessions, and how many starts fail. A virtual thread follows each start until
/// it has an outcome or the agent closes, so nothing runs while no session is starting.
final class StartRecorder {
    /// How long a granted session may be missing from the agent's view.
    private static final Duration VIEW_TIMEOUT = Duration.ofMinutes(1);

    private final LoadStore store;
    private final Views agent;
    private final InstantSource clock;
    private final InstantSource steadyClock;
    private final Set<SessionId> starting = ConcurrentHashMap.newKeySet();

    /// @param steadyClock the agent's clock, which measures the waits
    StartRecorder(LoadStore store, Views agent, InstantSource clock, InstantSource steadyClock) {
        this.store = store;
        this.agent = agent;
        this.clock = clock;
        this.steadyClock = steadyClock;
    }

    /// @param queued how long the request waited for capacity
    void follow(Session granted, Duration queued) {
        // A repeated request is granted the same session, whose start may already have been recorded.
        if (!(granted.state() instanceof SessionState.Reserved || granted.state() instanceof SessionState.Starting))
            return;
        if (!FailedStartAlerts.affectsUser(granted) || !starting.add(granted.id())) return;
        Feed<View> views = agent.follow(granted.owner());
        Threads.start("load-history-start", () -> {
            try (views) {
                while (!views.ended() && !recordOutcome(granted, queued)) views.next(VIEW_TIMEOUT);
            } finally {
                starting.remove(granted.id());
            }
        });
    }

    /// @return whether the start is over
    private boolean recordOutcome(Session granted, Duration queued) {
        Duration elapsed = Duration.between(granted.since(), steadyClock.instant());
        // A warm session has another key until the view shows that it was claimed.
        Optional<Session> session =
                agent.current().session(granted.id()).filter(it -> it.key().equals(granted.key()));
        if (session.isEmpty()) return elapsed.compareTo(VIEW_TIMEOUT) > 0;
        return switch (session.get().state()) {
            case SessionState.Ready _ -> {
                store.add(clock.instant(), Metric.WAIT, queued.plus(elapsed).toMillis() / 1000.0);
                yield true;
            }
            case SessionState.Ended ended -> {
                boolean hasRun = session.get().jobExitStatus().isPresent();
                if (ended.end().isFault() && !hasRun) store.add(clock.instant(), Metric.FAILED_START, 1);
                yield true;
            }
            case SessionState.Reserved _, SessionState.Starting _, SessionState.Draining _ -> false;
        };
    }
}
