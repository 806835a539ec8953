package org.carrel.domain.quota;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.domain.session.FairQueue;
import org.carrel.domain.session.FairQueue.Waiter;
import org.carrel.domain.session.IdempotencyKey;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;

/// Enforces session limits for the whole cluster by issuing permits to start sessions. It runs on a single node, the
/// quota server, so that two requests cannot both get the last allowed session.
///
/// The count includes the sessions that nodes report (`SessionCount`) and the permits for sessions not yet reported.
/// While the quota server receives reports from all nodes, no limit is exceeded. After a failover, the new quota server
/// does not know the earlier permits. Sessions that were starting at that time can then exceed a limit.
///
/// If a limit that several users share is reached, requests queue in order of arrival. A request never gets a permit
/// that an earlier request could use.
///
/// The state is immutable and is kept only in memory.
public final class QuotaDecider {
    /// The lifetime of a permit to start a session. A request can still start its session up to
    /// `PlacementState.RENEWAL_TIMEOUT` after its last renewal, so the permit must last longer.
    static final Duration PERMIT_TTL = Duration.ofSeconds(75);
    /// The maximum number of permits. The same limit applies to queued requests. One permit or request uses about
    /// 250 bytes.
    static final int MAX_PERMITS = 4096;

    /// How late a queued request may poll before later requests can overtake it. This allows time for a page to
    /// reload.
    private static final Duration RETRY_GRACE = Duration.ofSeconds(3);

    /// The permit of one request. Permits for the same session key count once.
    /// @param started the session that the request started, if any
    private record Permit(Instant until, Optional<SessionId> started) {}

    public record Step(QuotaDecider next, QuotaAnswer answer) {}

    public static final QuotaDecider NEW = new QuotaDecider(Map.of(), new FairQueue<>(MAX_PERMITS, RETRY_GRACE));

    private final Map<IdempotencyKey, Permit> permits;
    private final FairQueue<List<Limit>> queue;

    private QuotaDecider(Map<IdempotencyKey, Permit> permits, FairQueue<List<Limit>> queue) {
        this.permits = Collections.unmodifiableMap(permits);
        this.queue = queue;
    }

    /// @param now the current time from a monotonic clock
    public Step on(QuotaCall call, SessionCount sessionCount, Instant now) {
        QuotaDecider present = pruned(sessionCount, now);
        return switch (call) {
            case QuotaCall.Acquire acquire -> present.acquire(acquire, sessionCount, now);
            case QuotaCall.Started(var key, var id, var session) ->
                new Step(
                        present.started(new IdempotencyKey(key, id), session).pruned(sessionCount, now),
                        new QuotaAnswer.Acknowledged());
            case QuotaCall.Release(var key, var id) ->
                new Step(present.without(new IdempotencyKey(key, id)), new QuotaAnswer.Acknowledged());
        };
    }

    /// Removes expired permits and expired queued requests. Also removes each permit whose session now appears in
    /// `sessionCount`.
    private QuotaDecider pruned(SessionCount sessionCount, Instant now) {
        Map<IdempotencyKey, Permit> open = new LinkedHashMap<>(permits);
        open.values().removeIf(permit -> !now.isBefore(permit.until()));
        Set<SessionId> reported =
                sessionCount.sessions().stream().map(SessionCount.Known::id).collect(Collectors.toSet());
        open.values()
                .removeIf(permit -> permit.started().filter(reported::contains).isPresent());
        return new QuotaDecider(open, queue.withoutExpired(now));
    }

    private Step acquire(QuotaCall.Acquire acquire, SessionCount sessionCount, Instant now) {
        IdempotencyKey request = new IdempotencyKey(acquire.key(), acquire.requestId());
        Set<SessionKey> permitted =
                permits.keySet().stream().map(IdempotencyKey::key).collect(Collectors.toSet());
        // A user who returns to an existing session also gets a permit, because the session may have ended and need to
        // be replaced.
        if (!permitted.contains(acquire.key()) && !sessionCount.hasLive(acquire.key())) {
            List<Waiter<List<Limit>>> before = queue.waitersAhead(request, acquire.waited(), now);
            Optional<QuotaAnswer.LimitReached> reached =
                    reached(acquire, new LimitUsage(sessionCount, permitted), before, sessionCount);
            if (reached.isPresent()) {
                FairQueue<List<Limit>> next = acquire.waits()
                        ? queue.addOrRenew(request, acquire.limits(), acquire.waited(), acquire.retryInterval(), now)
                        : queue;
                return new Step(new QuotaDecider(permits, next), reached.get());
            }
        }
        Permit known = permits.get(request);
        if (known == null && permits.size() >= MAX_PERMITS) return new Step(this, new QuotaAnswer.Overloaded());
        Permit permit = new Permit(now.plus(PERMIT_TTL), known == null ? Optional.empty() : known.started());
        return new Step(without(request).with(request, permit), new QuotaAnswer.Permitted());
    }

    private QuotaDecider started(IdempotencyKey request, SessionId session) {
        Permit permit = permits.get(request);
        return permit == null ? this : with(request, new Permit(permit.until(), Optional.of(session)));
    }

    private Optional<QuotaAnswer.LimitReached> reached(
            QuotaCall.Acquire acquire, LimitUsage usage, List<Waiter<List<Limit>>> before, SessionCount sessionCount) {
        Map<LimitScope, Integer> used = new HashMap<>();
        for (Limit limit : acquire.limits()) used.put(limit.scope(), usage.of(limit.scope()));
        for (Waiter<List<Limit>> waiter : before)
            if (usage.reached(waiter.wants()).isEmpty())
                usage.add(waiter.request().key());
        return usage.reached(acquire.limits())
                .map(limit -> new QuotaAnswer.LimitReached(
                        limit, used.getOrDefault(limit.scope(), 0), sessionCount.isEnding(limit.scope()), (int)
                                before.stream()
                                        .filter(waiter -> waiter.wants().stream()
                                                .anyMatch(other -> other.scope().equals(limit.scope())))
                                        .count()));
    }

    private QuotaDecider with(IdempotencyKey request, Permit permit) {
        Map<IdempotencyKey, Permit> next = new LinkedHashMap<>(permits);
        next.put(request, permit);
        return new QuotaDecider(next, queue);
    }

    private QuotaDecider without(IdempotencyKey request) {
        Map<IdempotencyKey, Permit> next = new LinkedHashMap<>(permits);
        next.remove(request);
        return new QuotaDecider(next, queue.without(request));
    }
}
