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
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.feature.pools.model.PoolState.Memory;
import org.carrel.feature.pools.model.SlotState.Assigned;
import org.carrel.feature.pools.model.SlotState.Booting;
import org.carrel.feature.pools.model.SlotState.Launching;
import org.carrel.feature.pools.model.SlotState.Offered;
import org.carrel.feature.pools.model.SlotState.Ready;
import org.carrel.domain.user.UserId;

/// One step of a pool's manager: a working copy of its state, thrown away when the step is taken.
final class PoolChange {
    private final long epoch;
    private final Instant now;
    private final SlotTransitions slots;
    private final PoolLine lineBefore;
    private PoolRules rules;
    private List<RentedMachine> listed;
    private Optional<Instant> asked;
    private PoolLine line;
    private Spending spending;
    private CircuitBreaker circuit;
    private LaunchBackoff brake;
    private ScalingTarget.Rush rush;
    private Optional<Instant> surplus;
    private List<Instant> launches;
    private PoolPlan plan;
    private Optional<Long> outranked;

    PoolChange(PoolState before, Instant now) {
        this.rules = before.rules;
        this.epoch = before.epoch();
        this.now = now;
        this.slots = new SlotTransitions(before.rules, epoch, before.slots, now);
        this.listed = before.memory.listed();
        this.asked = before.memory.asked();
        this.lineBefore = before.memory.line();
        this.line = lineBefore.at(now);
        this.spending = before.memory.spending();
        this.circuit = before.memory.circuit();
        this.brake = before.memory.brake();
        this.rush = before.memory.rush();
        this.surplus = before.memory.surplus();
        this.launches = before.memory.launches();
        this.plan = before.plan();
        this.outranked = before.outranked();
    }

    void apply(PoolEvent event) {
        if (outranked.isPresent()) return;
        switch (event) {
            case PoolEvent.Listed(var rentedMachines, var when) -> listed(rentedMachines, when);
            case PoolEvent.Launched(var token, var standing) -> {
                brake = LaunchBackoff.OFF;
                slots.launched(token, standing);
            }
            case PoolEvent.Refused(var token, var why) -> {
                brake = brake.refused(why, now);
                slots.refused(token, why);
            }
            case PoolEvent.Answered(var token, var whose, var use) -> slots.answered(token, whose, use);
            case PoolEvent.Silent(var token) -> slots.silent(token);
            case PoolEvent.Unheeded(var token) -> slots.unheeded(token);
            case PoolEvent.Outranked(var by) -> outranked = Optional.of(by);
            case PoolEvent.Wanted(var user) -> line = line.wanted(user, of(user).isEmpty(), now);
            case PoolEvent.Left(var user) -> line = line.without(user);
            case PoolEvent.Done(var user) -> done(user);
            case PoolEvent.Retire(var slot, var now) -> slots.retire(slot, now);
            case PoolEvent.Ruled(var other) -> rules = other;
            case PoolEvent.Tick() -> slots.passTime();
        }
        boolean isNews = event instanceof PoolEvent.Tick || isFromUser(event) || slots.haveMoved();
        if (outranked.isEmpty() && asked.isPresent() && isNews) settle();
    }

    private static boolean isFromUser(PoolEvent event) {
        return event instanceof PoolEvent.Wanted || event instanceof PoolEvent.Left || event instanceof PoolEvent.Ruled;
    }

    PoolState.Step step() {
        lineBefore.waiters().forEach(this::enterWait);
        Memory memory = new Memory(listed, asked, line, spending, circuit, brake, rush, surplus, launches);
        return new PoolState.Step(new PoolState(rules, epoch, slots.slots(), memory, plan, outranked), slots.effects());
    }

    private void listed(List<RentedMachine> rentedMachines, Instant when) {
        // an older one that was overtaken
        if (asked.filter(when::isBefore).isPresent()) return;
        if (asked.isEmpty()) recall(rentedMachines, when);
        listed = rentedMachines;
        asked = Optional.of(when);
        circuit = circuit.after(rentedMachines);
        enter(rentedMachines);
        Map<Integer, List<RentedMachine>> bySlot = new TreeMap<>();
        for (Slot slot : slots.all()) bySlot.put(slot.number(), new ArrayList<>());
        for (RentedMachine rentedMachine : rentedMachines)
            bySlot.computeIfAbsent(rentedMachine.token().slot(), _ -> new ArrayList<>())
                    .add(rentedMachine);
        bySlot.forEach((slot, there) -> slots.seen(slot, there, when));
    }

    /// Which tokens of this round are used up, though no list tells it any more.
    private void recall(List<RentedMachine> rentedMachines, Instant when) {
        EngineGuarantees engine = rules.engine();
        for (SlotToken token : spending.forgotten(rentedMachines, when.minus(engine.lag())))
            if (token.generation().round() == engine.roundOf(token.slot(), now)) slots.ended(token);
    }

    private void enter(List<RentedMachine> rentedMachines) {
        List<Run> ended = rentedMachines.stream()
                .filter(rentedMachine -> rentedMachine.until().isPresent())
                .map(rentedMachine -> new Run(
                        rentedMachine.token(),
                        rentedMachine.began(),
                        rentedMachine.until().orElseThrow()))
                .filter(run -> !spending.knows(run))
                .toList();
        if (ended.isEmpty()) return;
        ended.forEach(run -> slots.emit(new PoolEffect.Enter(run)));
        spending = spending.with(ended, now);
    }

    private void done(UserId user) {
        line = line.without(user);
        for (Slot slot : List.copyOf(slots.all()))
            if (slot.state() instanceof Assigned assigned && assigned.user().equals(user))
                slots.drain(assigned.token(), user + " released the machine", Duration.ZERO, false);
    }

    private void settle() {
        Set<SlotToken> outdated = listed.stream()
                .filter(RentedMachine::isOutdated)
                .map(RentedMachine::token)
                .collect(Collectors.toSet());
        serve(outdated);
        int free = count(Ready.class);
        int coming = coming();
        rush = rush.after(line.arrivals().size(), free, ScalingTarget.stillExpected(rules, slots.all(), now), now);
        ScalingTarget scalingTarget = ScalingTarget.of(rules, slots.all(), rush, now);
        // the next of them to go is replaced first
        boolean isRolling = slots.all().stream().anyMatch(slot -> isFree(slot, outdated));
        List<Optional<UserId>> wanted = wanted(scalingTarget, free + coming - (isRolling ? 1 : 0));
        ScaleOut scaleOut = new ScaleOut(rules, slots, circuit, brake, this::spent, asked.orElseThrow(), launches, now);
        Optional<String> hindrance = scaleOut.launch(wanted);
        launches = scaleOut.launches();
        surplus = ScaleIn.step(rules, slots, scalingTarget, unserved().size(), outdated, surplus, now);
        plan = new PoolPlan(scalingTarget.warm(), scalingTarget.because(), count(Ready.class), coming(), hindrance);
    }

    private long spent() {
        return spending.soFar(listed, rules.cost().hour(), now);
    }

    private List<Optional<UserId>> wanted(ScalingTarget scalingTarget, int have) {
        List<UserId> waiting = unserved();
        if (rules.binding() == PoolRules.Binding.AT_LAUNCH)
            return waiting.stream().map(Optional::of).toList();
        List<Optional<UserId>> wanted = new ArrayList<>();
        for (int i = have; i < scalingTarget.warm() + waiting.size(); i++) wanted.add(Optional.empty());
        return wanted;
    }

    /// Those who wait get what is theirs already, or else a free machine, first come first served.
    /// @param outdated given away only when there is no other
    private void serve(Set<SlotToken> outdated) {
        line.waiters().forEach(this::giveOwn);
        // one of the machines that nobody has asked yet may be theirs
        if (rules.binding() == PoolRules.Binding.AT_LAUNCH
                || slots.all().stream().anyMatch(PoolChange::isUnheard)) return;
        for (UserId user : unserved()) {
            Optional<Slot> free = slots.all().stream()
                    .filter(slot ->
                            slot.state() instanceof Ready && slot.contact().silent() == 0)
                    .min(Comparator.comparing((Slot slot) -> isFree(slot, outdated))
                            .thenComparingInt(Slot::number));
            if (free.isEmpty()) return;
            if (free.get().state() instanceof Ready ready) slots.offer(free.get(), ready, user);
        }
    }

    private static boolean isFree(Slot slot, Set<SlotToken> among) {
        return slot.state() instanceof Ready ready && among.contains(ready.token());
    }

    private void giveOwn(UserId user, PoolLine.Waiter waiter) {
        Optional<Slot> own = of(user).filter(slot -> slot.contact().silent() == 0);
        if (own.isEmpty() || !(own.get().state() instanceof Assigned assigned)) return;
        slots.emit(new PoolEffect.Given(user, assigned.token(), Duration.between(waiter.since(), now)));
        line = line.without(user);
    }

    /// Of who was in the queue and isn't any more. Who had a machine before asking only came back to it.
    private void enterWait(UserId user, PoolLine.Waiter waiter) {
        if (line.waiters().containsKey(user)) return;
        Optional<Assigned> own =
                of(user).map(Slot::state).filter(Assigned.class::isInstance).map(Assigned.class::cast);
        if (own.filter(rentedMachine -> rentedMachine.since().isBefore(waiter.since()))
                .isPresent()) return;
        boolean given = own.isPresent();
        slots.emit(new PoolEffect.Waited(user, waiter.since(), given ? now : waiter.renewed(), given));
    }

    private static boolean isUnheard(Slot slot) {
        return slot.state() instanceof Booting
                && slot.notes().ready()
                && slot.contact().heard().isEmpty()
                && slot.contact().silent() < 3;
    }

    /// Those who wait and for whom no machine is on its way.
    private List<UserId> unserved() {
        return line.waiters().keySet().stream()
                .filter(user -> of(user).isEmpty())
                .toList();
    }

    private Optional<Slot> of(UserId user) {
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

    private int coming() {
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
