package org.carrel.server.health;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.TrialSessionKeys;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;

/// Reports the apps that users could not start in the last `WINDOW`, on any node.
public final class FailedStartAlerts implements AlertSource {
    private static final AlertType FAILED = AlertType.warning(
                    "starts.failed",
                    "the app {app} failed to start {times} in the last {minutes} minutes, most recently on {node}",
                    "open History and choose \"Only errors\" to see the causes and the last log lines")
            .per("app")
            .clusterWide();

    static final Duration WINDOW = Duration.ofMinutes(30);
    private static final int MAX_FAILURES = 10_000;

    private final InstantSource clock;
    /// The recent failures, oldest first. Guarded by `this`.
    private final Map<SessionId, Failure> failures = new LinkedHashMap<>();

    private record Failure(AppId app, NodeName node, Instant at) {}

    public FailedStartAlerts(InstantSource clock) {
        this.clock = clock;
    }

    public synchronized void recordFailures(Collection<Session> sessions) {
        for (Session session : sessions)
            if (session.state() instanceof SessionState.Ended(End.Failed _, var at)
                    && affectsUser(session)
                    && failures.size() < MAX_FAILURES)
                failures.putIfAbsent(session.id(), new Failure(session.app(), session.node(), at));
        removeExpired();
    }

    /// Returns whether a failure of this session should raise an alert. Warm sessions are excluded, because their
    /// failures are reported separately. Trial runs of published apps are excluded, because the publisher sees
    /// their failures in the build log.
    public static boolean affectsUser(Session session) {
        return (session.owner() instanceof UserId || session.owner() instanceof Visitor)
                && !TrialSessionKeys.isTrial(session.key());
    }

    private void removeExpired() {
        Instant oldest = clock.instant().minus(WINDOW);
        failures.values().removeIf(failure -> failure.at().isBefore(oldest));
    }

    @Override
    public synchronized List<Alert> activeAlerts() {
        removeExpired();
        return failures.values().stream()
                .collect(Collectors.groupingBy(Failure::app, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .limit(MAX_ALERTS)
                .map(FailedStartAlerts::alert)
                .toList();
    }

    private static Alert alert(List<Failure> ofOneApp) {
        Failure last = ofOneApp.getLast();
        String times = ofOneApp.size() == 1 ? "once" : ofOneApp.size() + " times";
        return FAILED.with(
                "app",
                last.app(),
                "times",
                times,
                "count",
                ofOneApp.size(),
                "minutes",
                WINDOW.toMinutes(),
                "node",
                last.node());
    }
}
