package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.PoolState.Memory;
import org.carrel.feature.pools.model.SlotState.Assigned;
import org.carrel.feature.pools.model.SlotState.Booting;
import org.carrel.feature.pools.model.SlotState.Launching;
import org.carrel.feature.pools.model.SlotState.Offered;
import org.carrel.feature.pools.model.SlotState.Ready;
import org.carrel.feature.usage.api.MachineRun;

/// A mutable working copy of a `PoolState`, which applies one event and is then discarded.
final class PoolChange {
    private final long epoch;
    private final Instant now;
    private final SlotTransitions slots;
    private final PoolQueue queueBefore;
    private PoolRules rules;
    private List<RentedMachine> listed;
    private Optional<Instant> listedAt;
    private PoolQueue queue;
    private Spending spending;
    private CircuitBreaker circuit;
    private LaunchBackoff backoff;
    private ScalingTarget.Surge rush;
    private Optional<Instant> surplusSince;
    private List<Instant> launches;
    private PoolPlan plan;
    private Optional<Long> outranked;

    PoolChange(PoolState before, Instant now) {
        this.rules = before.rules;
        this.epoch = before.epoch();
        this.now = now;
        this.slots = new SlotTransitions(before.rules, epoch, before.slots, now);
        this.listed = before.memory.listed();
        this.listedAt = before.memory.listedAt();
        this.queueBefore = before.memory.queue();
        this.queue = queueBefore.withoutExpired(now);
        this.spending = before.memory.spending();
        this.circuit = before.memory.circuit();
        this.backoff = before.memory.backoff();
        this.rush = before.memory.rush();
        this.surplusSince = before.memory.surplusSince();
        this.launches = before.memory.launches();
        this.plan = before.plan();
        this.outranked = before.outranked();
    }

    void apply(PoolEvent event) {
        if (outranked.isPresent()) return;
        switch (event) {
            case PoolEvent.Listed(var rentedMachines, var when) -> onListed(rentedMachines, when);
            case PoolEvent.Launched(var token, var status) -> {
                backoff = LaunchBackoff.OFF;
                slots.onLaunched(token, status);
            }
            case PoolEvent.Refused(var token, var reason) -> {
                backoff = backoff.refused(reason, now);
                slots.onRefused(token, reason);
            }
            case PoolEvent.Answered(var token, var ownership, var use) -> slots.onResponse(token, ownership, use);
            case PoolEvent.TimedOut(var token) -> slots.onTimeout(token);
            case PoolEvent.OrderRejected(var token) -> slots.onOrderRejected(token);
            case PoolEvent.Outranked(var by) -> outranked = Optional.of(by);
            case PoolEvent.Requested(var user) ->
                queue = queue.addOrRenew(user, slotOf(user).isEmpty(), now);
            case PoolEvent.Left(var user) -> queue = queue.without(user);
            case PoolEvent.Released(var user) -> release(user);
            case PoolEvent.Retire(var slot, var now) -> slots.retire(slot, now);
            case PoolEvent.RulesChanged(var other) -> rules = other;
            case PoolEvent.Tick() -> slots.runTimers();
        }
        boolean needsReplanning = event instanceof PoolEvent.Tick || isFromUser(event) || slots.hasChanged();
        if (outranked.isEmpty() && listedAt.isPresent() && needsReplanning) replan();
    }

    private static boolean isFromUser(PoolEvent event) {
        return event instanceof PoolEvent.Requested
                || event instanceof PoolEvent.Left
                || event instanceof PoolEvent.RulesChanged;
    }

    PoolState.Step step() {
        queueBefore.waiters().forEach(this::recordWait);
        Memory memory = new Memory(listed, listedAt, queue, spending, circuit, backoff, rush, surplusSince, launches);
        return new PoolState.Step(new PoolState(rules, epoch, slots.slots(), memory, plan, outranked), slots.effects());
    }

    private void onListed(List<RentedMachine> rentedMachines, Instant when) {
        // Ignore a list that is older than the last one received.
        if (listedAt.filter(when::isBefore).isPresent()) return;
        if (listedAt.isEmpty()) restoreSpentTokens(rentedMachines, when);
        listed = rentedMachines;
        listedAt = Optional.of(when);
        circuit = circuit.after(rentedMachines);
        recordEndedRuns(rentedMachines);
        Map<Integer, List<RentedMachine>> bySlot = new TreeMap<>();
        for (Slot slot : slots.all()) bySlot.put(slot.number(), new ArrayList<>());
        for (RentedMachine rentedMachine : rentedMachines)
            bySlot.computeIfAbsent(rentedMachine.token().slot(), _ -> new ArrayList<>())
                    .add(rentedMachine);
        bySlot.forEach((slot, machines) -> slots.onListed(slot, machines, when));
    }

    /// Marks the launch tokens of forgotten machines as used. These machines appear in the usage ledger, but the
    /// cloud provider no longer lists them. Only tokens of the current round matter; see `EngineGuarantees`.
    private void restoreSpentTokens(List<RentedMachine> rentedMachines, Instant when) {
        EngineGuarantees engine = rules.engine();
        for (SlotToken token : spending.unlistedTokens(rentedMachines, when.minus(engine.lag())))
            if (token.generation().round() == engine.roundOf(token.slot(), now)) slots.onTerminated(token);
    }

    private void recordEndedRuns(List<RentedMachine> rentedMachines) {
        List<MachineRun> ended = rentedMachines.stream()
                .filter(rentedMachine -> rentedMachine.until().isPresent())
                .map(rentedMachine -> new MachineRun(
                        rentedMachine.token(),
                        rentedMachine.began(),
                        rentedMachine.until().orElseThrow()))
                .filter(run -> !spending.contains(run))
                .toList();
        if (ended.isEmpty()) return;
        ended.forEach(run -> slots.emit(new PoolEffect.RecordRun(run)));
        spending = spending.with(ended, now);
    }

    private void release(UserId user) {
        queue = queue.without(user);
        for (Slot slot : List.copyOf(slots.all()))
            if (slot.state() instanceof Assigned assigned && assigned.user().equals(user))
                slots.drain(assigned.token(), user + " released the machine", Duration.ZERO, false);
    }

    private void replan() {
        Set<SlotToken> outdated = listed.stream()
                .filter(RentedMachine::isOutdated)
                .map(RentedMachine::token)
                .collect(Collectors.toSet());
        serve(outdated);
        int free = count(Ready.class);
        int coming = startingCount();
        rush = rush.after(queue.arrivals().size(), free, ScalingTarget.stillExpected(rules, slots.all(), now), now);
        ScalingTarget scalingTarget = ScalingTarget.of(rules, slots.all(), rush, now);
        // Launch a replacement before the next outdated machine is removed.
        boolean isRolling = slots.all().stream().anyMatch(slot -> isFree(slot, outdated));
        List<Optional<UserId>> wanted = machinesToLaunch(scalingTarget, free + coming - (isRolling ? 1 : 0));
        ScaleOut scaleOut =
                new ScaleOut(rules, slots, circuit, backoff, this::spent, listedAt.orElseThrow(), launches, now);
        Optional<Message> pauseReason = scaleOut.launch(wanted);
        launches = scaleOut.launches();
        surplusSince = ScaleIn.step(rules, slots, scalingTarget, unserved().size(), outdated, surplusSince, now);
        plan = new PoolPlan(
                scalingTarget.warm(), scalingTarget.reason(), count(Ready.class), startingCount(), pauseReason);
    }

    private long spent() {
        return spending.soFar(listed, rules.cost().hour(), now);
    }

    private List<Optional<UserId>> machinesToLaunch(ScalingTarget scalingTarget, int have) {
        List<UserId> waiting = unserved();
        if (rules.binding() == PoolRules.Binding.AT_LAUNCH)
            return waiting.stream().map(Optional::of).toList();
        List<Optional<UserId>> wanted = new ArrayList<>();
        for (int i = have; i < scalingTarget.warm() + waiting.size(); i++) wanted.add(Optional.empty());
        return wanted;
    }

    /// Serves the waiting users in order of arrival. A user who already has a machine gets that machine. Any other
    /// user gets a free machine.
    /// @param outdated the machines with outdated settings, which are assigned last
    private void serve(Set<SlotToken> outdated) {
        queue.waiters().forEach(this::deliverAssignedMachine);
        // A machine whose agent has not responded yet may already belong to a waiting user.
        if (rules.binding() == PoolRules.Binding.AT_LAUNCH
                || slots.all().stream().anyMatch(PoolChange::awaitsFirstResponse)) return;
        for (UserId user : unserved()) {
            Optional<Slot> free = slots.all().stream()
                    .filter(slot ->
                            slot.state() instanceof Ready && slot.contact().failures() == 0)
                    .min(Comparator.comparing((Slot slot) -> isFree(slot, outdated))
                            .thenComparingInt(Slot::number));
            if (free.isEmpty()) return;
            if (free.get().state() instanceof Ready ready) slots.offer(free.get(), ready, user);
        }
    }

    private static boolean isFree(Slot slot, Set<SlotToken> among) {
        return slot.state() instanceof Ready ready && among.contains(ready.token());
    }

    private void deliverAssignedMachine(UserId user, PoolQueue.Waiter waiter) {
        Optional<Slot> own = slotOf(user).filter(slot -> slot.contact().failures() == 0);
        if (own.isEmpty() || !(own.get().state() instanceof Assigned assigned)) return;
        slots.emit(new PoolEffect.GrantAccess(user, assigned.token(), Duration.between(waiter.since(), now)));
        queue = queue.without(user);
    }

    /// Records the waiting time of a user who has left the queue. Users who only returned to their existing machine
    /// are not recorded.
    private void recordWait(UserId user, PoolQueue.Waiter waiter) {
        if (queue.waiters().containsKey(user)) return;
        Optional<Assigned> own =
                slotOf(user).map(Slot::state).filter(Assigned.class::isInstance).map(Assigned.class::cast);
        if (own.filter(rentedMachine -> rentedMachine.since().isBefore(waiter.since()))
                .isPresent()) return;
        boolean given = own.isPresent();
        slots.emit(new PoolEffect.RecordWait(user, waiter.since(), given ? now : waiter.renewed(), given));
    }

    private static boolean awaitsFirstResponse(Slot slot) {
        return slot.state() instanceof Booting
                && slot.notes().ready()
                && slot.contact().lastResponse().isEmpty()
                && slot.contact().failures() < 3;
    }

    /// Returns the waiting users for whom no machine is assigned, offered or starting.
    private List<UserId> unserved() {
        return queue.waiters().keySet().stream()
                .filter(user -> slotOf(user).isEmpty())
                .toList();
    }

    private Optional<Slot> slotOf(UserId user) {
        return slots.all().stream()
                .filter(slot -> switch (slot.state()) {
                    case Assigned assigned -> assigned.user().equals(user);
                    case Offered offered -> offered.to().equals(user);
                    case Launching launching ->
                        launching.bound().filter(user::equals).isPresent();
                    case Booting booting -> booting.bound().filter(user::equals).isPresent();
                    default -> false;
                })
                .findFirst();
    }

    private int startingCount() {
        return (int) slots.all().stream()
                .filter(slot -> slot.state() instanceof Launching
                        || slot.state() instanceof Booting booting && booting.isOurs())
                .count();
    }

    private int count(Class<? extends SlotState> state) {
        return (int) slots.all().stream()
                .filter(slot -> state.isInstance(slot.state()))
                .count();
    }
}
