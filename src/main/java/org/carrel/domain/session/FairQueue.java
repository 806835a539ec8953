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

/// Those who wait for something of which there isn't enough, in the order in which they began to wait, wherever
/// that was. Who waits asks again and again; who stays away stands in nobody's way any more, but keeps the place
/// for a while.
///
/// Immutable. Lost at a restart: the next question restores it, because it says how long its user has waited.
/// @param most those who come when it is so long are not noted; they ask again
/// @param late who asks later than promised by more than this stands in nobody's way
/// @param waiters the oldest first, each request once
/// @param <W>  what each of them wants
public record FairQueue<W>(int most, Duration late, List<Waiter<W>> waiters) {
    /// The place of who stays away.
    private static final Duration KEPT = Duration.ofSeconds(60);
    private static final Duration AGAIN_MOST = Duration.ofSeconds(10);

    /// @param since      when it began to wait, by this node's clock
    /// @param freshUntil when it stops standing in the way of others
    public record Waiter<W>(IdempotencyKey request, W wants, Instant since, Instant freshUntil, Instant keptUntil) {
        static final Comparator<Waiter<?>> OLDEST = Comparator.<Waiter<?>, Instant>comparing(Waiter::since)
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

    /// Nobody waits.
    public FairQueue(int most, Duration late) {
        this(most, late, List.of());
    }

    /// @param waited how long its user has waited up to now
    /// @param again  when it will ask again, at most 10 s
    public FairQueue<W> asked(IdempotencyKey request, W wants, Duration waited, Duration again, Instant now) {
        List<Waiter<W>> next = new ArrayList<>(at(now).waiters);
        next.removeIf(waiter -> waiter.request().equals(request));
        if (next.size() < most) {
            Instant fresh = now.plus(again.compareTo(AGAIN_MOST) > 0 ? AGAIN_MOST : again)
                    .plus(late);
            Waiter<W> waiter = new Waiter<>(request, wants, since(request, waited, now), fresh, now.plus(KEPT));
            int found = Collections.binarySearch(next, waiter, Waiter.OLDEST);
            next.add(found < 0 ? -found - 1 : found, waiter);
        }
        return new FairQueue<>(most, late, next);
    }

    /// Without those who have stayed away for too long.
    public FairQueue<W> at(Instant now) {
        for (Waiter<W> waiter : waiters)
            if (!now.isBefore(waiter.keptUntil())) return without(other -> !now.isBefore(other.keptUntil()));
        return this;
    }

    public FairQueue<W> without(IdempotencyKey request) {
        return without(waiter -> waiter.request().equals(request));
    }

    /// The key has its session: nobody waits for it any more.
    public FairQueue<W> without(SessionKey key) {
        return without(waiter -> waiter.request().key().equals(key));
    }

    private FairQueue<W> without(Predicate<Waiter<W>> goes) {
        List<Waiter<W>> next = new ArrayList<>(waiters);
        return next.removeIf(goes) ? new FairQueue<>(most, late, next) : this;
    }

    /// Those who still ask and have waited longer, one of each key: two clicks of one user need one place.
    /// @param waited how long the user of this request has waited up to now
    public List<Waiter<W>> before(IdempotencyKey request, Duration waited, Instant now) {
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

    /// When the wait of this one began: what was noted counts when it is longer.
    private Instant since(IdempotencyKey request, Duration waited, Instant now) {
        Instant said = now.minus(waited);
        for (Waiter<W> known : waiters)
            if (known.request().equals(request)) return known.since().isBefore(said) ? known.since() : said;
        return said;
    }
}
