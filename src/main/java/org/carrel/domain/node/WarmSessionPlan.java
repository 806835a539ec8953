package org.carrel.domain.node;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.carrel.domain.session.PreloadedSessionKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.user.Owner.Role;

/// The changes that a node must make to its warm sessions of one app.
/// @param startCount the number of warm sessions to start
/// @param retire the warm sessions to stop
public record WarmSessionPlan(int startCount, List<SessionId> retire) {
    /// A surplus warm session is stopped only once it is this old. The node's target count can fluctuate briefly,
    /// for example while another node is full or unreachable.
    static final Duration MIN_AGE_TO_RETIRE = Duration.ofMinutes(1);

    public WarmSessionPlan {
        retire = List.copyOf(retire);
    }

    /// Decides which warm sessions to start and stop. Sessions with an outdated version of the app stop
    /// immediately.
    ///
    /// Expired sessions stop one at a time, each after its replacement is ready. Otherwise sessions of the same age
    /// would all stop together and leave no warm session.
    /// @param present the app's live warm sessions
    /// @param loaded identifies the version of the app that a new session would load
    /// @param ttl the lifetime of a warm session
    /// @param targetCount the target number of warm sessions
    public static WarmSessionPlan of(List<Session> present, String loaded, Duration ttl, int targetCount, Instant now) {
        List<SessionId> retire = new ArrayList<>();
        List<Session> upToDate = new ArrayList<>();
        for (Session session : present) {
            if (session.state() instanceof Draining) continue;
            if (PreloadedSessionKeys.match(Role.WARM, session.key(), loaded)) upToDate.add(session);
            else retire.add(session.id());
        }
        long fresh = upToDate.stream()
                .filter(session -> session.since().isAfter(now.minus(ttl)))
                .count();
        long ready = upToDate.stream()
                .filter(session -> session.state() instanceof Ready)
                .count();
        upToDate.stream()
                .filter(session -> session.state() instanceof Ready)
                .filter(session -> !session.since().isAfter(now.minus(MIN_AGE_TO_RETIRE)))
                .sorted(Comparator.comparing(Session::since))
                .limit(Math.max(0, ready - targetCount))
                .forEach(session -> retire.add(session.id()));
        long missing = Math.min(targetCount - fresh, targetCount + 1L - upToDate.size());
        return new WarmSessionPlan((int) Math.max(0, missing), retire);
    }
}
