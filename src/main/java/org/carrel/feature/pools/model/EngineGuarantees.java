package org.carrel.feature.pools.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;

/// What an outside engine can be relied on for. All that keeps a pool below its greatest size rests on these two.
///
/// An engine gives the same machine for the same token, but not for ever, and lists ended machines for a while only. So
/// somebody who knows nothing of a slot's past can't go on counting where others are. Therefore generations are counted
/// anew in each round, and a round is shorter than tokens are remembered: who begins at 1 is told of each machine that
/// has ended, and so arrives where everybody else is. When a slot's round turns, nothing is launched in it for `lag`;
/// what was launched before is in every list then. The rounds of different slots turn at different times.
/// @param round at most as long as a token is remembered after the end of its machine (EC2: 24 h, "Ensuring
///              idempotency"); a whole number of seconds
/// @param lag   after which a call that was sent has taken place or never will, and everybody's list shows what came
///              of it, whatever the clocks say (EC2: a signature is good for 5 min)
public record EngineGuarantees(Duration round, Duration lag) {
    public static final EngineGuarantees EC2 = new EngineGuarantees(Duration.ofHours(12), Duration.ofMinutes(10));
    public static final Duration LEAST_LAG = Duration.ofSeconds(10);
    public static final Duration MOST_LAG = Duration.ofHours(1);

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

    /// The same, with another lag.
    public EngineGuarantees behind(Duration other) {
        return new EngineGuarantees(round, other);
    }

    long roundOf(int slot, Instant now) {
        return Math.floorDiv(now.getEpochSecond() - turnsLater(slot), round.toSeconds());
    }

    /// Whether everything that was launched in this slot in earlier rounds was visible at this time.
    boolean isSettled(int slot, Instant at) {
        return Math.floorMod(at.getEpochSecond() - turnsLater(slot), round.toSeconds()) >= lag.toSeconds();
    }

    private long turnsLater(int slot) {
        return slot * lag.toSeconds() % round.toSeconds();
    }
}
