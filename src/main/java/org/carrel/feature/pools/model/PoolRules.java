package org.carrel.feature.pools.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.idle.IdlePolicy;

/// What an administrator wants of a pool, and what its engine promises.
/// @param name     as in `SlotToken`
/// @param max      machines there ever are at once, 1 to 1000; slots beyond it run empty
/// @param minFree  machines that wait for users at any time; 0 when `binding` is `AT_LAUNCH`
/// @param stopped  of those that are too many, so many are switched off rather than ended
/// @param expected the calendar from today on, at most 1000 entries
/// @param idle     when a user's machine is taken back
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
    /// How a machine becomes a user's. There is no third way: tags can't do it.
    public enum Binding {
        /// An agent inside gives it away.
        BY_CLAIM,
        /// It is launched for one user; without an agent inside, and so never warm.
        AT_LAUNCH
    }

    /// @param lead       how long before they are needed machines are launched: the usual boot, and something on top
    /// @param launches   a minute, at most
    /// @param scaleDelay for which there must be too many before one goes
    /// @param ageAtLeast of a free machine that goes
    /// @param neverCame  after which a machine goes to whose user nobody came
    public record Pace(Duration lead, int launches, Duration scaleDelay, Duration ageAtLeast, Duration neverCame) {
        public static final Pace DEFAULT = new Pace(
                Duration.ofMinutes(10), 60, Duration.ofMinutes(15), Duration.ofMinutes(15), Duration.ofMinutes(10));

        public Pace {
            require(launches >= 1, "the launch rate must be at least 1 per minute");
        }
    }

    /// Money in millionths.
    /// @param hour    of one machine
    /// @param ceiling of a calendar month (UTC); what runs goes on beyond it, nothing is launched
    public record Cost(long hour, Optional<Long> ceiling) {
        public static final Cost NONE = new Cost(0, Optional.empty());

        public Cost {
            require(hour >= 0 && ceiling.orElse(0L) >= 0, "a cost cannot be negative");
        }
    }

    public PoolRules {
        expected = List.copyOf(expected);
        require(max >= 1 && max <= SlotToken.SLOTS_MOST, "a pool must have 1 to 1000 machines, not " + max);
        require(minFree >= 0 && minFree <= max, "`min-free` must be between 0 and " + max + ", not " + minFree);
        require(stopped >= 0, "the number of stopped machines cannot be negative");
        require(expected.size() <= 1000, "a pool calendar can have at most 1000 entries");
        require(
                binding == Binding.BY_CLAIM || minFree == 0 && stopped == 0,
                "`min-free` must be 0 for a pool without the Carrel agent,"
                        + " because only machines with the agent can be started in advance");
    }
}
