package org.carrel.feature.pools.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;

/// The two timing guarantees that a cloud provider must give so that a pool never exceeds its size limit.
///
/// A launch token names a slot in the pool and a generation number. The provider launches at most one machine per
/// token. A new pool manager finds a slot's current generation by counting up from 1 and skipping terminated machines.
/// All managers thus reach the same generation.
///
/// This works only while the provider remembers the earlier tokens. Time is therefore divided into rounds, and
/// generations restart at 1 in each round. At the beginning of a round, a slot launches nothing for `lag`, until all
/// its earlier launches are listed. The rounds of different slots are staggered.
/// @param round the length of a round in whole seconds. The provider must remember a terminated machine's token at
///     least this long (EC2: 24 hours, see "Ensuring idempotency")
/// @param lag the maximum time until a request's effect appears in every list of machines. A request without effect by
///     then will never take effect, even with clock skew (EC2: a signature is valid for 5 minutes)
public record EngineGuarantees(Duration round, Duration lag) {
    public static final EngineGuarantees EC2 = new EngineGuarantees(Duration.ofHours(12), Duration.ofMinutes(10));
    public static final Duration MIN_LAG = Duration.ofSeconds(10);
    public static final Duration MAX_LAG = Duration.ofHours(1);

    public EngineGuarantees {
        require(
                lag.toSeconds() >= 1,
                "`lag` must be at least 1 s. It is the longest time that"
                        + " the cloud provider takes to list a new machine");
        require(
                round.compareTo(lag.multipliedBy(2)) > 0,
                "`round` must be more than twice as long as `lag`. `round` is how"
                        + " long the cloud provider remembers a launch request, and `lag`"
                        + " is how long the provider takes to list a new machine");
    }

    public EngineGuarantees withLag(Duration other) {
        return new EngineGuarantees(round, other);
    }

    long roundOf(int slot, Instant now) {
        return Math.floorDiv(now.getEpochSecond() - roundOffset(slot), round.toSeconds());
    }

    /// Returns whether at least `lag` of the slot's current round has passed at the given time. By then, the cloud
    /// provider lists all machines from the slot's earlier rounds.
    boolean isSettled(int slot, Instant at) {
        return Math.floorMod(at.getEpochSecond() - roundOffset(slot), round.toSeconds()) >= lag.toSeconds();
    }

    private long roundOffset(int slot) {
        return slot * lag.toSeconds() % round.toSeconds();
    }
}
