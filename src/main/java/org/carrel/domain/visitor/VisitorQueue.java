package org.carrel.domain.visitor;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Visitor;
import org.carrel.domain.visitor.VisitorCount.Visit;

/// Decides whether an anonymous visitor may start a session or must wait. Each gateway has its own first-come,
/// first-served queue. A visitor who is blocked by the limit per IP address does not hold up other visitors.
///
/// A gateway learns of other gateways' visitors after a short delay, so each gateway may exceed a limit by one visitor.
/// This class is not thread-safe.
public final class VisitorQueue {
    /// A visitor who has not polled for this long is removed from the queue.
    public static final Duration POLL_TIMEOUT = Duration.ofSeconds(20);

    /// How long an admitted visitor counts toward the limits without having a session. Within this time, the
    /// session either appears or is refused.
    static final Duration ADMISSION_TIMEOUT = Duration.ofSeconds(10);

    static final int MAX_WAITING = 2_000;

    /// At most this factor times `VisitorLimits.perAddress` visitors from one IP address may wait. Otherwise, one
    /// address could fill the whole queue.
    static final int PER_ADDRESS_QUEUE_FACTOR = 10;

    private final VisitorLimits limits;
    private final Map<Visit, Instant> waiting = new LinkedHashMap<>();
    private final Map<Visit, Instant> admitted = new HashMap<>();
    /// The last known limit on concurrent visitors for each app.
    private final Map<AppId, Integer> appLimits = new HashMap<>();

    public VisitorQueue(VisitorLimits limits) {
        this.limits = limits;
    }

    public sealed interface Answer {
        record Enter() implements Answer {}

        /// The visitor must wait.
        /// @param place the position in the queue, starting at 1
        /// @param expected the waiting time, estimated from the mean visit duration; empty if not known yet
        /// @param address whether the visitor is blocked by the per-address limit
        record Wait(int place, Optional<Duration> expected, boolean address) implements Answer {}
    }

    /// Admits or queues a visitor.
    /// @param appLimit the app's limit on concurrent visitors
    /// @param sessions the cluster's sessions, including those that ended recently
    public Answer requestAdmission(
            Visitor visitor, AppId app, int appLimit, Collection<Session> sessions, Instant now) {
        waiting.values().removeIf(seen -> seen.plus(POLL_TIMEOUT).isBefore(now));
        admitted.values().removeIf(since -> since.plus(ADMISSION_TIMEOUT).isBefore(now));
        admitted.keySet().removeAll(VisitorCount.of(sessions, Set.of()).present());
        appLimits.put(app, appLimit);
        Visit visit = new Visit(visitor, app);
        // The visitor was already admitted, but no node had capacity yet. The visitor stays ahead of the queue.
        if (admitted.replace(visit, now) != null) return new Answer.Enter();
        VisitorCount visitorCount = VisitorCount.of(sessions, admitted.keySet());
        Answer answer = decide(visit, visitorCount);
        if (answer instanceof Answer.Enter) {
            waiting.remove(visit);
            admitted.put(visit, now);
        } else if (waiting.containsKey(visit) || canEnqueue(visit.visitor().network())) waiting.put(visit, now);
        return answer;
    }

    private boolean canEnqueue(String network) {
        long ofAddress = waiting.keySet().stream()
                .filter(it -> it.visitor().network().equals(network))
                .count();
        return waiting.size() < MAX_WAITING && ofAddress < (long) PER_ADDRESS_QUEUE_FACTOR * limits.perAddress();
    }

    private Answer decide(Visit visit, VisitorCount visitorCount) {
        VisitorCount projected = projectCount(visit, visitorCount);
        if (hasRoom(visit, projected)) return new Answer.Enter();
        String network = visit.visitor().network();
        if (projected.countForNetwork(network) >= limits.perAddress()) {
            int place = 1 + countAhead(visit, it -> it.visitor().network().equals(network));
            return new Answer.Wait(place, visitorCount.estimateWait(place, limits.perAddress()), true);
        }
        Predicate<Visit> couldEnter =
                it -> visitorCount.countForNetwork(it.visitor().network()) < limits.perAddress();
        boolean all = projected.total() >= limits.total();
        int place = 1
                + countAhead(
                        visit, all ? couldEnter : couldEnter.and(it -> it.app().equals(visit.app())));
        return new Answer.Wait(
                place, visitorCount.estimateWait(place, all ? limits.total() : limitOf(visit.app())), false);
    }

    /// Returns the count after admitting all eligible visitors who are ahead of `visit` in the queue.
    private VisitorCount projectCount(Visit visit, VisitorCount visitorCount) {
        VisitorCount projected = visitorCount;
        for (Visit other : waiting.keySet()) {
            if (other.equals(visit)) break;
            if (hasRoom(other, projected)) projected = projected.with(other);
        }
        return projected;
    }

    private boolean hasRoom(Visit visit, VisitorCount visitorCount) {
        return visitorCount.total() < limits.total()
                && visitorCount.countForApp(visit.app()) < limitOf(visit.app())
                && visitorCount.countForNetwork(visit.visitor().network()) < limits.perAddress();
    }

    private int limitOf(AppId app) {
        return appLimits.getOrDefault(app, 0);
    }

    private int countAhead(Visit visit, Predicate<Visit> filter) {
        int ahead = 0;
        for (Visit other : waiting.keySet()) {
            if (other.equals(visit)) break;
            if (filter.test(other)) ahead++;
        }
        return ahead;
    }
}
