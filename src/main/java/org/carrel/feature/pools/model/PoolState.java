package org.carrel.feature.pools.model;

import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.carrel.domain.user.UserId;
import org.carrel.feature.usage.api.MachineObservation;
import org.carrel.feature.usage.api.MachineRun;

/// The state machine of a pool manager. It decides how many machines are kept warm, which user gets which machine, and
/// which machines are removed.
///
/// The state is immutable. An event and the current time produce the next state and the effects to perform. Nothing is
/// persisted. A new manager rebuilds the state from the cloud provider's list and from the machines' agents.
///
/// These guarantees hold even if several managers run without knowing of each other:
/// * Each slot has at most one machine. All managers use the same launch token for a slot. They switch to the next
///   token only after the provider reports that the machine has terminated (`SlotToken`, `EngineGuarantees`).
/// * No machine gets two users. If the machine has an agent, the agent assigns it only once (`OwnershipRecord`).
///   Otherwise the launch names one user, and the provider rejects the same token for other users.
/// * No active user loses a machine. The agent releases only an idle machine.
public final class PoolState {
    public record Step(PoolState next, List<PoolEffect> effects) {
        public Step {
            effects = List.copyOf(effects);
        }
    }

    /// The state that does not belong to a single slot.
    /// @param listed the provider's latest list of machines. No decisions are made before the first list arrives
    /// @param surplusSince the time since which there have been too many free machines
    /// @param launches the times of the launches in the last minute
    record Memory(
            List<RentedMachine> listed,
            Optional<Instant> listedAt,
            PoolQueue queue,
            Spending spending,
            CircuitBreaker circuit,
            LaunchBackoff backoff,
            ScalingTarget.Surge rush,
            Optional<Instant> surplusSince,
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

    /// Returns the state of a newly started pool manager.
    /// @param epoch a number that should increase with each new manager. If two managers are running, the machines
    ///     obey the one with the higher epoch. Equal epochs are harmless
    /// @param runsThisMonth the machine runs that ended this month, from the usage ledger. They also show which
    ///     launch tokens have been used
    public static PoolState initial(PoolRules rules, long epoch, Collection<MachineRun> runsThisMonth) {
        Memory memory = new Memory(
                List.of(),
                Optional.empty(),
                PoolQueue.EMPTY,
                Spending.of(runsThisMonth),
                CircuitBreaker.CLOSED,
                LaunchBackoff.OFF,
                ScalingTarget.Surge.NONE,
                Optional.empty(),
                List.of());
        return new PoolState(rules, epoch, new TreeMap<>(), memory, PoolPlan.NONE, Optional.empty());
    }

    public Step on(PoolEvent event, Instant now) {
        PoolChange change = new PoolChange(this, now);
        change.apply(event);
        return change.step();
    }

    /// Returns the slots, ordered by number.
    public Collection<Slot> slots() {
        return slots.values();
    }

    public PoolPlan plan() {
        return plan;
    }

    public long epoch() {
        return epoch;
    }

    /// If the machines now obey a newer pool manager, returns that manager's epoch. This state then ignores all
    /// events. To continue, the caller must create a new state with at least that epoch.
    public Optional<Long> outranked() {
        return outranked;
    }

    /// Returns the user's position in the queue, starting at 1, or empty if the user is not waiting.
    public Optional<Integer> queuePosition(UserId user) {
        return memory.queue().position(user);
    }

    /// Returns this month's cost so far, in millionths of the currency unit.
    public long spent(Instant now) {
        return memory.spending().soFar(memory.listed(), rules.cost().hour(), now);
    }

    /// Describes each slot for the usage ledger, by slot number.
    public Map<Integer, MachineObservation> observations() {
        return slots().stream().collect(Collectors.toMap(Slot::number, Slot::observation));
    }
}
