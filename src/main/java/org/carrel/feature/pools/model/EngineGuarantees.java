package org.carrel.feature.pools.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;

/// The two guarantees of a cloud provider on which a pool's size limit depends.
///
/// A provider returns the same machine for the same launch token, but remembers tokens and lists terminated machines
/// only for a limited time. A manager that does not know a slot's history therefore could not find the slot's current
/// generation. To solve this, generations restart at 1 in each round, and a round is no longer than the provider
/// remembers tokens. A manager that starts at 1 learns of each terminated machine and reaches the same generation as
/// all other managers.
///
/// When a slot's new round starts, nothing is launched in the slot for `lag`. After that time, all earlier launches
/// appear in every list. The rounds of different slots are staggered.
/// @param round the length of a round in whole seconds, at most the time for which a token is remembered after its
///     machine terminates (EC2: 24 hours, see "Ensuring idempotency")
/// @param lag the time after which a request has either taken effect and is visible in every list, or will never take
///     effect, regardless of clock skew (EC2: a signature is valid for 5 minutes)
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

    /// Returns whether all launches from the slot's earlier rounds were visible at the given time.
    boolean isSettled(int slot, Instant at) {
        return Math.floorMod(at.getEpochSecond() - roundOffset(slot), round.toSeconds()) >= lag.toSeconds();
    }

    private long roundOffset(int slot) {
        return slot * lag.toSeconds() % round.toSeconds();
    }
}
