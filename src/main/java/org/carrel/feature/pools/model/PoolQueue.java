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

/// The queue of users who are waiting for a machine, in order of arrival. The queue holds at most 1000 users.
/// @param arrivals the arrival times within the last 30 seconds
record PoolQueue(Map<UserId, Waiter> waiters, List<Instant> arrivals) {
    record Waiter(Instant since, Instant renewed) {}

    static final PoolQueue EMPTY = new PoolQueue(Map.of(), List.of());
    static final Duration ARRIVAL_WINDOW = Duration.ofSeconds(30);
    private static final int MAX_WAITERS = 1000;
    /// A user who does not renew the request within this time is removed from the queue.
    private static final Duration RENEWAL_TIMEOUT = Duration.ofMinutes(1);

    PoolQueue {
        waiters = Collections.unmodifiableMap(waiters);
        arrivals = List.copyOf(arrivals);
    }

    /// Adds a user to the queue, or renews the user's request.
    /// @param isNew false if the user already has a machine, in which case the request does not count as an arrival
    PoolQueue addOrRenew(UserId user, boolean isNew, Instant now) {
        Waiter before = waiters.get(user);
        if (before == null && waiters.size() >= MAX_WAITERS) return this;
        Map<UserId, Waiter> more = new LinkedHashMap<>(waiters);
        more.put(user, new Waiter(before == null ? now : before.since(), now));
        List<Instant> all = new ArrayList<>(arrivals);
        if (before == null && isNew && all.size() < MAX_WAITERS) all.add(now);
        return new PoolQueue(more, all);
    }

    PoolQueue without(UserId user) {
        if (!waiters.containsKey(user)) return this;
        Map<UserId, Waiter> fewer = new LinkedHashMap<>(waiters);
        fewer.remove(user);
        return new PoolQueue(fewer, arrivals);
    }

    PoolQueue withoutExpired(Instant now) {
        boolean isFresh = arrivals.stream().noneMatch(at -> isExpired(at, ARRIVAL_WINDOW, now))
                && waiters.values().stream().noneMatch(waiter -> isExpired(waiter.renewed(), RENEWAL_TIMEOUT, now));
        if (isFresh) return this;
        Map<UserId, Waiter> fewer = new LinkedHashMap<>(waiters);
        fewer.values().removeIf(waiter -> isExpired(waiter.renewed(), RENEWAL_TIMEOUT, now));
        return new PoolQueue(
                fewer,
                arrivals.stream()
                        .filter(at -> !isExpired(at, ARRIVAL_WINDOW, now))
                        .toList());
    }

    /// Returns the user's position in the queue, where 1 is next.
    Optional<Integer> position(UserId user) {
        int position = 1;
        for (UserId other : waiters.keySet()) {
            if (other.equals(user)) return Optional.of(position);
            position++;
        }
        return Optional.empty();
    }

    private static boolean isExpired(Instant at, Duration life, Instant now) {
        return !at.plus(life).isAfter(now);
    }
}
