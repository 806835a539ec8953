package org.carrel.feature.pools.model;

import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.domain.user.UserId;

/// All that one manager of a pool knows and decides: how many machines wait for users, who gets which, which ones go.
///
/// Immutable: an event and the time give the next state and the effects to carry out. Nothing of it needs to be kept:
/// whoever begins with an empty state learns everything from the engine's list and from the agents inside the machines.
/// Any number of managers may be at work at once, and none needs to know of the others:
///
/// * there are never more machines than slots, because a slot's next machine has one token, whoever launches it, and
///   the one after it is launched only when the engine says that this one has ended (`SlotToken`,
/// `EngineGuarantees`);
/// * no machine is given to two users, because the agent inside gives it away, once (`OwnershipRecord`), or because
/// it was
///   launched for one user, by a token that the engine refuses for another;
/// * no machine is taken from its user, because the agent inside lets it go only when it is unused.
public final class PoolState {
    public record Step(PoolState next, List<PoolEffect> effects) {
        public Step {
            effects = List.copyOf(effects);
        }
    }

    /// What is known beyond the slots.
    /// @param listed   the engine's last list, and when it was asked for; nothing is decided before the first
    /// @param surplus  since when there have been too many free machines
    /// @param launches of the last minute
    record Memory(
            List<RentedMachine> listed,
            Optional<Instant> asked,
            PoolLine line,
            Spending spending,
            CircuitBreaker circuit,
            LaunchBackoff brake,
            ScalingTarget.Rush rush,
            Optional<Instant> surplus,
            List<Instant> launches) {
        Memory {
            listed = List.copyOf(listed);
            launches = List.copyOf(launches);
        }
    }

    final PoolRules rules;
    final SortedMap<Integer, Slot> slots;
    final Memory memory;
    private final long epoch;
    private final PoolPlan plan;
    private final Optional<Long> outranked;

    PoolState(
            PoolRules rules,
            long epoch,
            SortedMap<Integer, Slot> slots,
            Memory memory,
            PoolPlan plan,
            Optional<Long> outranked) {
        this.rules = rules;
        this.epoch = epoch;
        this.slots = Collections.unmodifiableSortedMap(slots);
        this.memory = memory;
        this.plan = plan;
        this.outranked = outranked;
    }

    /// @param epoch rises with each manager that begins, as well as that can be arranged: where two are at work, agents
    ///              inside machines follow the later one. Nothing breaks when both have the same
    /// @param month from the ledger: the runs that have ended this month. They tell too which tokens are used up
    public static PoolState beginning(PoolRules rules, long epoch, Collection<Run> month) {
        Memory memory = new Memory(
                List.of(),
                Optional.empty(),
                PoolLine.EMPTY,
                Spending.of(month),
                CircuitBreaker.CLOSED,
                LaunchBackoff.OFF,
                ScalingTarget.Rush.NONE,
                Optional.empty(),
                List.of());
        return new PoolState(rules, epoch, new TreeMap<>(), memory, PoolPlan.NONE, Optional.empty());
    }

    public Step on(PoolEvent event, Instant now) {
        PoolChange change = new PoolChange(this, now);
        change.apply(event);
        return change.step();
    }

    /// by number
    public Collection<Slot> slots() {
        return slots.values();
    }

    public PoolPlan plan() {
        return plan;
    }

    public long epoch() {
        return epoch;
    }

    /// The epoch of another manager that agents inside follow. This one does nothing any more; if it is still meant to
    /// manage the pool, it has to begin again, with a later epoch.
    public Optional<Long> outranked() {
        return outranked;
    }

    /// How many come before this user, counting the user; empty for who doesn't wait.
    public Optional<Integer> place(UserId user) {
        return memory.line().place(user);
    }

    /// What this month has cost until now, in millionths.
    public long spent(Instant now) {
        return memory.spending().soFar(memory.listed(), rules.cost().hour(), now);
    }
}
