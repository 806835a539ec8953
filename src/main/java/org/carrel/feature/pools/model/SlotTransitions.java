package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.carrel.domain.idle.IdleDecision;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.idle.UseSignals;
import org.carrel.feature.pools.model.SlotState.Assigned;
import org.carrel.feature.pools.model.SlotState.Booting;
import org.carrel.feature.pools.model.SlotState.Draining;
import org.carrel.feature.pools.model.SlotState.Empty;
import org.carrel.feature.pools.model.SlotState.Launching;
import org.carrel.feature.pools.model.SlotState.Offered;
import org.carrel.feature.pools.model.SlotState.Ready;
import org.carrel.feature.pools.model.SlotState.Stopped;
import org.carrel.feature.pools.model.SlotState.Taken;
import org.carrel.feature.pools.model.SlotState.Terminating;
import org.carrel.domain.user.UserId;

/// A working copy of a pool's slots during one step, and what has to be done about them.
final class SlotTransitions {
    /// So many orders in a row without an answer: the agent inside is no more.
    private static final int SILENT_MOST = 5;
    private static final String RETIRED = "an administrator retired the machine";
    /// More than clocks and boots differ.
    private static final Duration MARGIN = Duration.ofMinutes(1);
    /// For a user's machine that doesn't answer, where nothing is said of idleness.
    private static final Duration SILENCE_BORNE = Duration.ofHours(2);

    private static final Duration AGAIN = Duration.ofSeconds(30);
    private static final Duration SOON = Duration.ofSeconds(5);

    private final PoolRules rules;
    private final long epoch;
    private final Instant now;
    private final SortedMap<Integer, Slot> slots;
    private final List<PoolEffect> effects = new ArrayList<>();
    private boolean moved;

    SlotTransitions(PoolRules rules, long epoch, SortedMap<Integer, Slot> before, Instant now) {
        this.rules = rules;
        this.epoch = epoch;
        this.now = now;
        this.slots = new TreeMap<>(before);
        for (int slot = 1; slot <= rules.max(); slot++) slots.putIfAbsent(slot, Slot.empty(slot));
    }

    Collection<Slot> all() {
        return slots.values();
    }

    SortedMap<Integer, Slot> slots() {
        return slots;
    }

    /// Something is in another state than at the beginning of this step.
    boolean haveMoved() {
        return moved;
    }

    List<PoolEffect> effects() {
        return effects;
    }

    void emit(PoolEffect effect) {
        effects.add(effect);
    }

    // ---- what the engine says

    /// @param machines of this slot, all that are listed
    void seen(int number, List<RentedMachine> rentedMachines, Instant asked) {
        Slot slot = slots.getOrDefault(number, Slot.empty(number));
        put(new EngineListing(rules.engine(), asked, now).of(slot, rentedMachines));
    }

    void ended(SlotToken token) {
        put(of(token).spent(token.generation()));
    }

    void launched(SlotToken token, RentedMachine.Standing standing) {
        Slot slot = of(token);
        if (standing == RentedMachine.Standing.ENDED) ended(token);
        else if (slot.isAbout(token) && slot.state() instanceof Launching launching)
            put(slot.in(launching.boot(launching.bound(), now)).with(MachineContact.begun(now)));
    }

    void refused(SlotToken token, PoolEvent.Refusal why) {
        Slot slot = of(token);
        if (!slot.isAbout(token)) return;
        switch (slot.state()) {
            case Launching launching -> {
                boolean exists = why == PoolEvent.Refusal.OTHERWISE;
                SlotState next = exists ? launching.boot(Optional.empty(), now).ours(false) : new Empty();
                put(slot.in(next).with(MachineContact.begun(now)).refused(launching.bound()));
            }
            // it wasn't started; if it was all the same, the list will tell
            case Booting booting -> put(slot.in(new Stopped(booting.token())));
            default -> {}
        }
    }

    // ---- what the agents inside say

    void answered(SlotToken token, Ownership ownership, UseSignals use) {
        Slot slot = of(token);
        if (!slot.isAbout(token) || !(slot.state() instanceof Taken taken) || taken instanceof Terminating) return;
        slot = slot.with(slot.contact().answered(now));
        switch (ownership) {
            case Ownership.Preparing() -> preparing(slot, taken);
            case Ownership.Free() -> free(slot, taken);
            case Ownership.Held(var user) -> held(slot, taken, user, use);
            case Ownership.Resting() -> resting(slot, taken);
            case Ownership.Retired() -> {
                String why = taken instanceof Draining draining ? draining.why() : "the machine was retired";
                put(slot);
                terminate(slot, taken.end(why));
            }
        }
    }

    private void preparing(Slot slot, Taken taken) {
        if (taken instanceof Draining) put(slot);
        else if (!(taken instanceof Booting booting)) put(slot.in(taken.boot(Optional.empty(), now)));
        else {
            put(slot.in(booting.ours(true)));
            if (isOverdue(booting.since()))
                drain(booting.token(), "the machine never became ready", Duration.ZERO, false);
        }
    }

    /// @param since when it was switched on
    private boolean isOverdue(Instant since) {
        return since.plus(OwnershipRecord.READY_WITHIN).plus(MARGIN).isBefore(now);
    }

    /// What was somebody's once is nobody else's: whoever works on a machine may let its agent say anything.
    private static Optional<UserId> holder(Slot slot, Taken taken) {
        return switch (taken) {
            case Assigned assigned -> Optional.of(assigned.user());
            case Draining draining when draining.user().isPresent() -> draining.user();
            case Offered _ -> Optional.empty(); // it was free, and answers the claim
            default -> slot.notes().holder();
        };
    }

    private void free(Slot slot, Taken taken) {
        if (holder(slot, taken).isPresent()) {
            put(slot); // late at best
            return;
        }
        Slot next = switch (taken) {
            // an answer to what was asked before the claim or the retirement
            case Ready _, Offered _, Draining _ -> slot;
            default -> slot.in(new Ready(taken.token(), now));
        };
        put(noted(next, taken.token(), new RentedMachine.Notes(true, Optional.empty())));
    }

    private void held(Slot slot, Taken taken, UserId user, UseSignals use) {
        if (holder(slot, taken).filter(known -> !known.equals(user)).isPresent()) {
            terminate(slot, taken.end("the machine reports that it belongs to another user"));
            return;
        }
        IdleVerdict verdict = IdleDecision.judge(rules.idle(), use, now);
        SlotToken token = taken.token();
        Slot next = slot.in(new Assigned(token, user, now.minus(use.age()), verdict));
        put(noted(next, token, new RentedMachine.Notes(true, Optional.of(user))));
        boolean neverCame = use.sinceInput().compareTo(use.age()) >= 0
                && use.age().compareTo(rules.pace().neverCame()) >= 0;
        if (verdict instanceof IdleVerdict.Stop(var why)) {
            boolean isOld = rules.idle()
                    .maxLife()
                    .filter(life -> use.age().compareTo(life) >= 0)
                    .isPresent();
            drain(token, why, isOld ? Duration.ZERO : rules.idle().after().orElse(Duration.ZERO), false);
        } else if (neverCame)
            drain(token, user + " never connected to the machine", rules.pace().neverCame(), false);
    }

    private void resting(Slot slot, Taken taken) {
        if (!(taken instanceof Draining draining)) {
            Draining rests = new Draining(
                    taken.token(), Optional.empty(), "the machine is shutting itself down", Duration.ZERO, true, now);
            put(slot.in(rests));
        } else if (draining.rests()
                && draining.since().plus(rules.engine().lag()).isBefore(now)) {
            put(slot);
            drain(taken.token(), "the machine failed to shut itself down", Duration.ZERO, false);
        } else put(slot);
    }

    /// Writes on the machine what is true, when the last list said something else.
    private Slot noted(Slot slot, SlotToken token, RentedMachine.Notes notes) {
        boolean isWritten =
                slot.noted().filter(at -> at.plus(MARGIN).isAfter(now)).isPresent()
                        && slot.notes().holder().equals(notes.holder());
        if (slot.notes().equals(notes) || isWritten) return slot;
        emit(new PoolEffect.Tag(token, notes));
        return slot.noted(notes, now);
    }

    void silent(SlotToken token) {
        Slot slot = of(token);
        if (!slot.isAbout(token) || !(slot.state() instanceof Taken taken)) return;
        slot = slot.with(slot.contact().unanswered(now));
        put(slot);
        if (slot.contact().silent() >= SILENT_MOST && isGivenUp(slot, taken))
            terminate(
                    slot,
                    taken.end("the machine has not responded since "
                            + slot.contact().since().orElse(now)));
        else if (slot.contact().silent() > 2)
            switch (taken) {
                case Offered offered -> put(slot.in(offered.back()));
                // it is off, or hangs: the list will tell, or else it is taken for one that never boots
                case Draining draining when draining.rests() -> put(slot.in(draining.boot(Optional.empty(), now)));
                default -> {}
            }
    }

    /// The agent inside lives, and somebody may be at work there whom another manager let in. So it stays, until
    /// somebody here wants it to go whoever uses it.
    void unheeded(SlotToken token) {
        Slot slot = of(token);
        if (!slot.isAbout(token) || !(slot.state() instanceof Taken taken)) return;
        slot = slot.with(slot.contact().answered(now));
        switch (taken) {
            case Draining draining
            when draining.user().isPresent() && draining.unused().isZero() ->
                terminate(slot, draining.end(draining.why()));
            case Booting booting -> put(slot.in(booting.ours(false)));
            case Ready _, Offered _, Draining _ ->
                put(slot.in(taken.boot(Optional.empty(), now).ours(false)));
            case Assigned _, Launching _, Stopped _, Terminating _ -> put(slot);
        }
    }

    private boolean isGivenUp(Slot slot, Taken taken) {
        Duration borne = rules.idle().after().orElse(SILENCE_BORNE);
        boolean isBorne =
                slot.contact().since().filter(at -> at.plus(borne).isAfter(now)).isPresent();
        return switch (taken) {
            case Booting booting -> slot.notes().ready() ? !isBorne : isOverdue(booting.since());
            case Ready _, Offered _ -> slot.notes().holder().isEmpty() || !isBorne;
            case Assigned _ -> !isBorne;
            // it may still be starting, and another manager gives it away then
            case Draining draining
            when draining.user().isEmpty() && !slot.notes().ready() -> !draining.rests() && isOverdue(draining.since());
            case Draining draining ->
                !draining.rests()
                        && (draining.user().isEmpty() || draining.unused().isZero() || !isBorne);
            case Launching _, Stopped _, Terminating _ -> false;
        };
    }

    // ---- what is decided here

    void launch(Slot slot, Optional<UserId> bound) {
        long round = rules.engine().roundOf(slot.number(), now);
        SlotToken token = new SlotToken(rules.name(), slot.number(), slot.next(round));
        put(slot.in(new Launching(token, bound, now)).with(MachineContact.begun(now)));
        emit(new PoolEffect.Launch(token, bound, now));
    }

    void start(Slot slot, Stopped stopped) {
        put(slot.in(stopped.boot(Optional.empty(), now)).with(MachineContact.begun(now)));
        emit(new PoolEffect.Start(stopped.token()));
    }

    void offer(Slot slot, Ready ready, UserId to) {
        put(slot.in(ready.offer(to)));
        tell(ready.token(), new MachineOrder.Claim(to));
    }

    void drain(SlotToken token, String why, Duration unused, boolean rests) {
        Slot slot = of(token);
        Optional<UserId> user =
                slot.state() instanceof Assigned assigned ? Optional.of(assigned.user()) : Optional.empty();
        Instant since = slot.state() instanceof Booting booting ? booting.since() : now;
        put(slot.in(new Draining(token, user, why, unused, rests, since)));
        tell(token, new MachineOrder.Retire(user, unused, rests));
    }

    /// @param now also when it is somebody's
    void retire(int number, boolean now) {
        Slot slot = slots.getOrDefault(number, Slot.empty(number));
        String why = RETIRED;
        switch (slot.state()) {
            case Stopped stopped -> terminate(slot, stopped.end(why));
            case Booting booting when now -> terminate(slot, booting.end(why));
            case Booting booting -> drain(booting.token(), why, Duration.ZERO, false);
            case Ready ready -> drain(ready.token(), why, Duration.ZERO, false);
            case Offered offered -> drain(offered.token(), why, Duration.ZERO, false);
            case Assigned assigned -> {
                if (now) drain(assigned.token(), why, Duration.ZERO, false);
            }
            // not there yet, or on its way out
            case Empty _, Launching _, Draining _, Terminating _ -> {}
        }
    }

    private void terminate(Slot slot, Terminating end) {
        if (end.why().equals(RETIRED)) // which says nothing against its image
        slot = noted(
                slot, end.token(), new RentedMachine.Notes(true, slot.notes().holder()));
        put(slot.in(new Terminating(end.token(), end.why(), now)));
        emit(new PoolEffect.Terminate(end.token(), end.why()));
    }

    private void tell(SlotToken token, MachineOrder machineOrder) {
        Slot slot = of(token);
        put(slot.with(slot.contact().told(now)));
        emit(new PoolEffect.Tell(token, epoch, machineOrder));
    }

    /// Asks those who haven't been heard lately, and says again what wasn't answered.
    void passTime() {
        for (Slot slot : List.copyOf(slots.values())) {
            if (!(slot.state() instanceof Taken taken) || slot.contact().isWaiting(now)) continue;
            if (slot.contact().isLost(now)) silent(taken.token());
            else
                switch (taken) {
                    case Launching launching -> {
                        if (launching.since().plus(MARGIN).isBefore(now))
                            refused(launching.token(), PoolEvent.Refusal.UNANSWERED);
                    }
                    case Booting _ -> ask(slot, taken, SOON);
                    case Ready _, Assigned _ -> ask(slot, taken, slot.contact().silent() > 0 ? SOON : AGAIN);
                    case Offered offered -> tell(offered.token(), new MachineOrder.Claim(offered.to()));
                    case Draining draining ->
                        tell(
                                draining.token(),
                                new MachineOrder.Retire(draining.user(), draining.unused(), draining.rests()));
                    case Terminating ending -> {
                        if (ending.told().plus(AGAIN).isBefore(now)) terminate(slot, ending);
                    }
                    case Stopped _ -> {}
                }
        }
    }

    private void ask(Slot slot, Taken taken, Duration after) {
        if (slot.contact().isQuietFor(after, now)) tell(taken.token(), new MachineOrder.Ask());
    }

    private Slot of(SlotToken token) {
        return slots.getOrDefault(token.slot(), Slot.empty(token.slot()));
    }

    private void put(Slot slot) {
        Slot before = slots.put(slot.number(), slot);
        if (before == null || before.state().getClass() != slot.state().getClass()) moved = true;
    }
}
