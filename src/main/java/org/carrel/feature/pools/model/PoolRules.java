package org.carrel.feature.pools.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.SlotToken;

/// The configuration of a pool and the guarantees of its cloud provider.
/// @param name the pool's name, in the format that `SlotToken` requires
/// @param max the maximum number of machines, 1 to 1000. Slots above this number get no new machines
/// @param minFree the minimum number of warm machines, which must be 0 if `binding` is `AT_LAUNCH`
/// @param stopped the number of surplus machines that are stopped instead of terminated
/// @param expected the calendar from today on, at most 1000 entries
/// @param idle the policy for reclaiming a user's machine
public record PoolRules(
        String name,
        int max,
        int minFree,
        int stopped,
        Binding binding,
        List<ExpectedUsers> expected,
        Pace pace,
        Cost cost,
        IdlePolicy idle,
        EngineGuarantees engine) {
    /// Specifies how a machine is assigned to a user. Neither option relies on the cloud provider's tags, which are
    /// not safe for this purpose.
    public enum Binding {
        /// The agent on the machine assigns it to a user.
        BY_CLAIM,
        /// The machine is launched for one user. It cannot be launched in advance, because it has no Carrel
        /// agent to assign it later.
        AT_LAUNCH
    }

    /// The timing of scaling decisions.
    /// @param lead how long in advance machines are launched, which is the typical boot time plus a margin
    /// @param launches the maximum number of launches per minute
    /// @param scaleDelay how long a surplus must last before a machine is removed
    /// @param ageAtLeast the minimum age at which a free machine is removed
    /// @param neverCame the time after which an assigned machine is removed if its user never connected
    public record Pace(Duration lead, int launches, Duration scaleDelay, Duration ageAtLeast, Duration neverCame) {
        public static final Pace DEFAULT = new Pace(
                Duration.ofMinutes(10), 60, Duration.ofMinutes(15), Duration.ofMinutes(15), Duration.ofMinutes(10));

        public Pace {
            require(launches >= 1, "the launch rate must be at least 1 per minute");
        }
    }

    /// The cost settings, in millionths of the currency unit.
    /// @param hour the cost of one machine per hour
    /// @param ceiling the spending limit per calendar month (UTC). At the limit, running machines continue but no
    ///     more are launched
    public record Cost(long hour, Optional<Long> ceiling) {
        public static final Cost NONE = new Cost(0, Optional.empty());

        public Cost {
            require(hour >= 0 && ceiling.orElse(0L) >= 0, "a cost cannot be negative");
        }
    }

    public PoolRules {
        expected = List.copyOf(expected);
        require(max >= 1 && max <= SlotToken.MAX_SLOTS, "a pool must have 1 to 1000 machines, not " + max);
        require(minFree >= 0 && minFree <= max, "`min-free` must be between 0 and " + max + ", not " + minFree);
        require(stopped >= 0, "the number of stopped machines cannot be negative");
        require(expected.size() <= 1000, "a pool calendar can have at most 1000 entries");
        require(
                binding == Binding.BY_CLAIM || minFree == 0 && stopped == 0,
                "`min-free` must be 0 for a pool without the Carrel agent,"
                        + " because only machines with the agent can be started in advance");
    }

    public PoolRules resized(int newMinFree, int newMax) {
        return new PoolRules(name, newMax, newMinFree, stopped, binding, expected, pace, cost, idle, engine);
    }

    /// Returns the rules for a pool that is draining, which keeps no machines in reserve.
    public PoolRules drained() {
        return new PoolRules(name, max, 0, 0, binding, List.of(), pace, cost, idle, engine);
    }
}
