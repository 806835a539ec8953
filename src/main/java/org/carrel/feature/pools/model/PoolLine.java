package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.user.UserId;

/// Who waits for a machine, in the order in which they came, 1000 at most.
/// @param arrivals when users came within the last half minute
record PoolLine(Map<UserId, Waiter> waiters, List<Instant> arrivals) {
    record Waiter(Instant since, Instant renewed) {}

    static final PoolLine EMPTY = new PoolLine(Map.of(), List.of());
    static final Duration LATELY = Duration.ofSeconds(30);
    private static final int MOST = 1000;
    /// Who is silent for so long doesn't wait any more.
    private static final Duration SILENCE = Duration.ofMinutes(1);

    PoolLine {
        waiters = Collections.unmodifiableMap(waiters);
        arrivals = List.copyOf(arrivals);
    }

    /// @param isNew who has a machine already may ask for it again and again, and needs no other
    PoolLine wanted(UserId user, boolean isNew, Instant now) {
        Waiter before = waiters.get(user);
        if (before == null && waiters.size() >= MOST) return this;
        Map<UserId, Waiter> more = new LinkedHashMap<>(waiters);
        more.put(user, new Waiter(before == null ? now : before.since(), now));
        List<Instant> all = new ArrayList<>(arrivals);
        if (before == null && isNew && all.size() < MOST) all.add(now);
        return new PoolLine(more, all);
    }

    PoolLine without(UserId user) {
        if (!waiters.containsKey(user)) return this;
        Map<UserId, Waiter> fewer = new LinkedHashMap<>(waiters);
        fewer.remove(user);
        return new PoolLine(fewer, arrivals);
    }

    PoolLine at(Instant now) {
        boolean isFresh = arrivals.stream().noneMatch(at -> isOver(at, LATELY, now))
                && waiters.values().stream().noneMatch(waiter -> isOver(waiter.renewed(), SILENCE, now));
        if (isFresh) return this;
        Map<UserId, Waiter> fewer = new LinkedHashMap<>(waiters);
        fewer.values().removeIf(waiter -> isOver(waiter.renewed(), SILENCE, now));
        return new PoolLine(
                fewer, arrivals.stream().filter(at -> !isOver(at, LATELY, now)).toList());
    }

    /// 1 is next.
    Optional<Integer> place(UserId user) {
        int place = 1;
        for (UserId other : waiters.keySet()) {
            if (other.equals(user)) return Optional.of(place);
            place++;
        }
        return Optional.empty();
    }

    private static boolean isOver(Instant at, Duration life, Instant now) {
        return !at.plus(life).isAfter(now);
    }
}
