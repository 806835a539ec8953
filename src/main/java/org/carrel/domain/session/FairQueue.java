package org.carrel.domain.session;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// An immutable queue of requests for a scarce resource. The request that has waited longest comes first, even if it
/// began waiting on another node.
///
/// Each request must be renewed periodically. If a renewal is overdue, later requests can overtake that request, but
/// its position is kept for a while.
///
/// The queue is lost when the node restarts. Each renewal includes the waiting time, so the renewals rebuild the queue.
/// @param maxSize the maximum length. Further requests are not recorded and must be repeated
/// @param gracePeriod how late a renewal may be before later requests can overtake
/// @param waiters the queued requests, oldest first
/// @param <W> the type of the requested resource
public record FairQueue<W>(int maxSize, Duration gracePeriod, List<Waiter<W>> waiters) {
    /// How long a waiter keeps its position without repeating its request.
    public static final Duration RETENTION = Duration.ofSeconds(60);
    private static final Duration MAX_RETRY_INTERVAL = Duration.ofSeconds(10);

    /// A queued request.
    /// @param since when the request started waiting, by this node's clock
    /// @param freshUntil the renewal deadline. After this time, later requests can overtake this request
    public record Waiter<W>(IdempotencyKey request, W wants, Instant since, Instant freshUntil, Instant keptUntil) {
        static final Comparator<Waiter<?>> OLDEST_FIRST = Comparator.<Waiter<?>, Instant>comparing(Waiter::since)
                .thenComparing(waiter -> waiter.request().id())
                .thenComparing(waiter -> waiter.request().key().toString());

        private boolean isBefore(Instant otherSince, IdempotencyKey other) {
            return since.isBefore(otherSince)
                    || since.equals(otherSince) && request.id().compareTo(other.id()) < 0;
        }
    }

    public FairQueue {
        waiters = Collections.unmodifiableList(waiters);
    }

    /// Creates an empty queue.
    public FairQueue(int maxSize, Duration gracePeriod) {
        this(maxSize, gracePeriod, List.of());
    }

    /// Adds a request to the queue, or renews it.
    /// @param waited how long the user has waited so far
    /// @param retryInterval the time until the request is repeated, at most 10 seconds
    public FairQueue<W> addOrRenew(
            IdempotencyKey request, W wants, Duration waited, Duration retryInterval, Instant now) {
        List<Waiter<W>> next = new ArrayList<>(withoutExpired(now).waiters);
        next.removeIf(waiter -> waiter.request().equals(request));
        if (next.size() < maxSize) {
            Instant fresh = now.plus(
                            retryInterval.compareTo(MAX_RETRY_INTERVAL) > 0 ? MAX_RETRY_INTERVAL : retryInterval)
                    .plus(gracePeriod);
            Waiter<W> waiter = new Waiter<>(request, wants, since(request, waited, now), fresh, now.plus(RETENTION));
            int found = Collections.binarySearch(next, waiter, Waiter.OLDEST_FIRST);
            next.add(found < 0 ? -found - 1 : found, waiter);
        }
        return new FairQueue<>(maxSize, gracePeriod, next);
    }

    /// Returns the queue without the waiters that have expired.
    public FairQueue<W> withoutExpired(Instant now) {
        for (Waiter<W> waiter : waiters)
            if (!now.isBefore(waiter.keptUntil())) return without(other -> !now.isBefore(other.keptUntil()));
        return this;
    }

    public FairQueue<W> without(IdempotencyKey request) {
        return without(waiter -> waiter.request().equals(request));
    }

    /// Removes all requests with this session key. Call this method once the session exists.
    public FairQueue<W> without(SessionKey key) {
        return without(waiter -> waiter.request().key().equals(key));
    }

    private FairQueue<W> without(Predicate<Waiter<W>> shouldRemove) {
        List<Waiter<W>> next = new ArrayList<>(waiters);
        return next.removeIf(shouldRemove) ? new FairQueue<>(maxSize, gracePeriod, next) : this;
    }

    /// Returns the waiters that are ahead of the request, except those with an overdue renewal. Each session key
    /// appears only once, because requests with the same key need only one session.
    /// @param waited how long the request's user has waited so far
    public List<Waiter<W>> waitersAhead(IdempotencyKey request, Duration waited, Instant now) {
        Instant since = since(request, waited, now);
        Set<SessionKey> keys = HashSet.newHashSet(waiters.size() + 1);
        keys.add(request.key());
        List<Waiter<W>> before = new ArrayList<>();
        for (Waiter<W> other : waiters) {
            if (!other.isBefore(since, request)) break;
            if (now.isBefore(other.freshUntil()) && keys.add(other.request().key())) before.add(other);
        }
        return before;
    }

    /// Returns when the request started waiting. This is `now - waited`, unless the queue has already recorded an
    /// earlier time.
    private Instant since(IdempotencyKey request, Duration waited, Instant now) {
        Instant reported = now.minus(waited);
        for (Waiter<W> known : waiters)
            if (known.request().equals(request)) return known.since().isBefore(reported) ? known.since() : reported;
        return reported;
    }
}
