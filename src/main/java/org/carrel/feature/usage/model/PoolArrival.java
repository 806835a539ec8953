package org.carrel.feature.usage.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.UserId;

/// A ledger row that records a user's wait for an instance from a pool. The row's key consists of `pool`, `user` and
/// `from`. Times have millisecond precision.
/// @param groups the user's groups at the time of the wait
/// @param type the pool's instance type
/// @param from the time of the user's first request
/// @param until when the user received an instance. If the user received none, the time of the last request
/// @param given whether the user received an instance
public record PoolArrival(
        AppId pool, UserId user, Set<String> groups, String type, Instant from, Instant until, boolean given) {
    public PoolArrival {
        groups = Set.copyOf(groups);
        require(!until.isBefore(from), "the wait for a machine cannot end before it starts");
    }

    /// Merges this record with another pool manager's record of the same arrival.
    PoolArrival merge(PoolArrival other) {
        Instant end = other.until.isAfter(until) ? other.until : until;
        return new PoolArrival(pool, user, groups, type, from, end, given || other.given);
    }

    public Duration waitTime() {
        return Duration.between(from, until);
    }
}
