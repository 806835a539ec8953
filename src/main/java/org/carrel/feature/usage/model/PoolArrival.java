package org.carrel.feature.usage.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.UserId;

/// Somebody wanted a machine of a pool, and got one or went away: a row of the ledger. `pool`, `user` and `from` name
/// it.
/// @param groups of the user at that time
/// @param type   of the pool's machines
/// @param from   when they asked first, to the millisecond like `until`
/// @param until  when they got it, or asked for the last time
/// @param given  false: they waited in vain
public record PoolArrival(
        AppId pool, UserId user, Set<String> groups, String type, Instant from, Instant until, boolean given) {
    public PoolArrival {
        groups = Set.copyOf(groups);
        require(!until.isBefore(from), "the wait for a machine cannot end before it starts");
    }

    /// The same, as another manager knew it too.
    PoolArrival and(PoolArrival other) {
        Instant end = other.until.isAfter(until) ? other.until : until;
        return new PoolArrival(pool, user, groups, type, from, end, given || other.given);
    }

    public Duration waited() {
        return Duration.between(from, until);
    }
}
