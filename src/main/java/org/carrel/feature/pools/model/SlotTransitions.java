package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.idle.IdleDecision;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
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

/// A mutable working copy of a pool's slots for one state transition, which also collects the resulting effects.
final class SlotTransitions {
    /// The number of consecutive unanswered commands after which an agent is considered dead.
    private static final int MAX_UNANSWERED = 5;
    private static final String RETIRED = "an administrator retired the machine";
    /// A safety margin that covers clock skew and variation in boot times.
    private static final Duration MARGIN = Duration.ofMinutes(1);
    /// How long an unresponsive assigned machine is kept if no idle timeout is configured.
    private static final Duration DEFAULT_UNRESPONSIVE_TIMEOUT = Duration.ofHours(2);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(30);
    private static final Duration FAST_POLL_INTERVAL = Duration.ofSeconds(5);

    private final PoolRules rules;
    private final long epoch;
    private final Instant now;
    private final SortedMap<Integer, Slot> slots;
    private final List<PoolEffect> effects = new ArrayList<>();
    private boolean changed;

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

    /// Returns whether any slot has changed state during this transition.
    boolean hasChanged() {
        return changed;
    }

    List<PoolEffect> effects() {
        return effects;
    }

    void emit(PoolEffect effect) {
        effects.add(effect);
    }

    // ---- Events from the cloud provider

    /// @param rentedMachines all listed machines of this slot
    void onListed(int number, List<RentedMachine> rentedMachines, Instant listedAt) {
        Slot slot = slots.getOrDefault(number, Slot.empty(number));
        put(new EngineListing(rules.engine(), listedAt, now).reconcile(slot, rentedMachines));
    }

    void onTerminated(SlotToken token) {
        put(slotOf(token).spent(token.generation()));
    }

    void onLaunched(SlotToken token, RentedMachine.Status status) {
        Slot slot = slotOf(token);
        if (status == RentedMachine.Status.ENDED) onTerminated(token);
        else if (slot.hasToken(token) && slot.state() instanceof Launching launching)
            put(slot.in(launching.boot(launching.bound(), now)).with(MachineContact.initial(now)));
    }

    void onRefused(SlotToken token, PoolEvent.Refusal reason) {
        Slot slot = slotOf(token);
        if (!slot.hasToken(token)) return;
        switch (slot.state()) {
            case Launching launching -> {
                boolean exists = reason == PoolEvent.Refusal.OTHERWISE;
                SlotState next = exists ? launching.boot(Optional.empty(), now).ours(false) : new Empty();
                put(slot.in(next).with(MachineContact.initial(now)).refused(launching.bound()));
            }
            // The start failed. If the machine started anyway, the next list will show that.
            case Booting booting -> put(slot.in(new Stopped(booting.token())));
            default -> {}
        }
    }

    // ---- Responses from agents

    void onResponse(SlotToken token, Ownership ownership, ActivitySignals use) {
        Slot slot = slotOf(token);
        if (!slot.hasToken(token) || !(slot.state() instanceof Taken taken) || taken instanceof Terminating) return;
        slot = slot.with(slot.contact().answered(now));
        switch (ownership) {
            case Ownership.Preparing() -> onPreparing(slot, taken);
            case Ownership.Free() -> onFree(slot, taken);
            case Ownership.Held(var user) -> onHeld(slot, taken, user, use);
            case Ownership.Resting() -> onResting(slot, taken);
            case Ownership.Retired() -> {
                String reason = taken instanceof Draining draining ? draining.why() : "the machine was retired";
                put(slot);
                terminate(slot, taken.terminate(reason));
            }
        }
    }

    private void onPreparing(Slot slot, Taken taken) {
        if (taken instanceof Draining) put(slot);
        else if (!(taken instanceof Booting booting)) put(slot.in(taken.boot(Optional.empty(), now)));
        else {
            put(slot.in(booting.ours(true)));
            if (isOverdue(booting.since()))
                drain(booting.token(), "the machine never became ready", Duration.ZERO, false);
        }
    }

    /// @param since when the machine was started
    private boolean isOverdue(Instant since) {
        return since.plus(OwnershipRecord.READY_TIMEOUT).plus(MARGIN).isBefore(now);
    }

    /// Returns the user who is known to have been given this machine. That user controls the machine and could make
    /// its agent report anything, including "free". Such a machine is therefore never reassigned.
    private static Optional<UserId> holder(Slot slot, Taken taken) {
        return switch (taken) {
            case Assigned assigned -> Optional.of(assigned.user());
            case Draining draining when draining.user().isPresent() -> draining.user();
            case Offered _ -> Optional.empty(); // The machine was free and is responding to the claim.
            default -> slot.notes().holder();
        };
    }

    private void onFree(Slot slot, Taken taken) {
        if (holder(slot, taken).isPresent()) {
            put(slot); // The response is stale or false.
            return;
        }
        Slot next = switch (taken) {
            // This response is to a command that was sent before the claim or the retirement.
            case Ready _, Offered _, Draining _ -> slot;
            default -> slot.in(new Ready(taken.token(), now));
        };
        put(updateTags(next, taken.token(), new RentedMachine.Notes(true, Optional.empty())));
    }

    private void onHeld(Slot slot, Taken taken, UserId user, ActivitySignals use) {
        if (holder(slot, taken).filter(known -> !known.equals(user)).isPresent()) {
            terminate(slot, taken.terminate("the machine reports that it belongs to another user"));
            return;
        }
        IdleVerdict verdict = IdleDecision.decide(rules.idle(), use, now);
        SlotToken token = taken.token();
        Slot next = slot.in(new Assigned(token, user, now.minus(use.age()), verdict));
        put(updateTags(next, token, new RentedMachine.Notes(true, Optional.of(user))));
        boolean neverCame = use.sinceInput().compareTo(use.age()) >= 0
                && use.age().compareTo(rules.pace().neverCame()) >= 0;
        if (verdict instanceof IdleVerdict.Stop(var reason, var _)) {
            boolean isOld = rules.idle()
                    .maxLife()
                    .filter(life -> use.age().compareTo(life) >= 0)
                    .isPresent();
            drain(token, reason, isOld ? Duration.ZERO : rules.idle().after().orElse(Duration.ZERO), false);
        } else if (neverCame)
            drain(token, user + " never connected to the machine", rules.pace().neverCame(), false);
    }

    private void onResting(Slot slot, Taken taken) {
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

    /// Updates the machine's tags if the latest list showed different values.
    private Slot updateTags(Slot slot, SlotToken token, RentedMachine.Notes notes) {
        boolean isWritten =
                slot.noted().filter(at -> at.plus(MARGIN).isAfter(now)).isPresent()
                        && slot.notes().holder().equals(notes.holder());
        if (slot.notes().equals(notes) || isWritten) return slot;
        emit(new PoolEffect.Tag(token, notes));
        return slot.noted(notes, now);
    }

    void onTimeout(SlotToken token) {
        Slot slot = slotOf(token);
        if (!slot.hasToken(token) || !(slot.state() instanceof Taken taken)) return;
        slot = slot.with(slot.contact().unanswered(now));
        put(slot);
        if (slot.contact().failures() >= MAX_UNANSWERED && shouldAbandon(slot, taken))
            terminate(
                    slot,
                    taken.terminate("the machine has not responded since "
                            + slot.contact().failingSince().orElse(now)));
        else if (slot.contact().failures() > 2)
            switch (taken) {
                case Offered offered -> put(slot.in(offered.cancelOffer()));
                // The machine is off or hung. Either the list will show it as stopped, or it is treated as a failed
                // boot.
                case Draining draining when draining.rests() -> put(slot.in(draining.boot(Optional.empty(), now)));
                default -> {}
            }
    }

    /// Handles a command that a machine's agent rejected. The rejection shows that the machine is running, and
    /// another pool manager may have assigned it to a user. The machine is therefore kept unless its removal is
    /// forced.
    void onOrderRejected(SlotToken token) {
        Slot slot = slotOf(token);
        if (!slot.hasToken(token) || !(slot.state() instanceof Taken taken)) return;
        slot = slot.with(slot.contact().answered(now));
        switch (taken) {
            case Draining draining
            when draining.user().isPresent() && draining.unused().isZero() ->
                terminate(slot, draining.terminate(draining.why()));
            case Booting booting -> put(slot.in(booting.ours(false)));
            case Ready _, Offered _, Draining _ ->
                put(slot.in(taken.boot(Optional.empty(), now).ours(false)));
            case Assigned _, Launching _, Stopped _, Terminating _ -> put(slot);
        }
    }

    private boolean shouldAbandon(Slot slot, Taken taken) {
        Duration gracePeriod = rules.idle().after().orElse(DEFAULT_UNRESPONSIVE_TIMEOUT);
        boolean isInGracePeriod = slot.contact()
                .failingSince()
                .filter(at -> at.plus(gracePeriod).isAfter(now))
                .isPresent();
        return switch (taken) {
            case Booting booting -> slot.notes().ready() ? !isInGracePeriod : isOverdue(booting.since());
            case Ready _, Offered _ -> slot.notes().holder().isEmpty() || !isInGracePeriod;
            case Assigned _ -> !isInGracePeriod;
            // The machine may still be booting, after which another manager could assign it.
            case Draining draining
            when draining.user().isEmpty() && !slot.notes().ready() -> !draining.rests() && isOverdue(draining.since());
            case Draining draining ->
                !draining.rests()
                        && (draining.user().isEmpty() || draining.unused().isZero() || !isInGracePeriod);
            case Launching _, Stopped _, Terminating _ -> false;
        };
    }

    // ---- Actions of this manager

    void launch(Slot slot, Optional<UserId> bound) {
        long round = rules.engine().roundOf(slot.number(), now);
        SlotToken token = new SlotToken(rules.name(), slot.number(), slot.next(round));
        put(slot.in(new Launching(token, bound, now)).with(MachineContact.initial(now)));
        emit(new PoolEffect.Launch(token, bound, now));
    }

    void start(Slot slot, Stopped stopped) {
        put(slot.in(stopped.boot(Optional.empty(), now)).with(MachineContact.initial(now)));
        emit(new PoolEffect.Start(stopped.token()));
    }

    void offer(Slot slot, Ready ready, UserId to) {
        put(slot.in(ready.offer(to)));
        send(ready.token(), new MachineOrder.Claim(to));
    }

    void drain(SlotToken token, String reason, Duration minIdle, boolean shutDown) {
        Slot slot = slotOf(token);
        Optional<UserId> user =
                slot.state() instanceof Assigned assigned ? Optional.of(assigned.user()) : Optional.empty();
        Instant since = slot.state() instanceof Booting booting ? booting.since() : now;
        put(slot.in(new Draining(token, user, reason, minIdle, shutDown, since)));
        send(token, new MachineOrder.Retire(user, minIdle, shutDown));
    }

    /// @param force whether to retire the machine even if it is assigned
    void retire(int number, boolean force) {
        Slot slot = slots.getOrDefault(number, Slot.empty(number));
        String reason = RETIRED;
        switch (slot.state()) {
            case Stopped stopped -> terminate(slot, stopped.terminate(reason));
            case Booting booting when force -> terminate(slot, booting.terminate(reason));
            case Booting booting -> drain(booting.token(), reason, Duration.ZERO, false);
            case Ready ready -> drain(ready.token(), reason, Duration.ZERO, false);
            case Offered offered -> drain(offered.token(), reason, Duration.ZERO, false);
            case Assigned assigned -> {
                if (force) drain(assigned.token(), reason, Duration.ZERO, false);
            }
            // The machine does not exist yet or is already being removed.
            case Empty _, Launching _, Draining _, Terminating _ -> {}
        }
    }

    private void terminate(Slot slot, Terminating end) {
        if (end.why().equals(RETIRED)) // A retirement must not count as a failure of the image.
        slot = updateTags(
                slot, end.token(), new RentedMachine.Notes(true, slot.notes().holder()));
        put(slot.in(new Terminating(end.token(), end.why(), now)));
        emit(new PoolEffect.Terminate(end.token(), end.why()));
    }

    private void send(SlotToken token, MachineOrder machineOrder) {
        Slot slot = slotOf(token);
        put(slot.with(slot.contact().sentAt(now)));
        emit(new PoolEffect.SendOrder(token, epoch, machineOrder));
    }

    /// Polls the agents that have not responded recently, and repeats unanswered commands.
    void runTimers() {
        for (Slot slot : List.copyOf(slots.values())) {
            if (!(slot.state() instanceof Taken taken) || slot.contact().isWaiting(now)) continue;
            if (slot.contact().isLost(now)) onTimeout(taken.token());
            else
                switch (taken) {
                    case Launching launching -> {
                        if (launching.since().plus(MARGIN).isBefore(now))
                            onRefused(launching.token(), PoolEvent.Refusal.UNANSWERED);
                    }
                    case Booting _ -> poll(slot, taken, FAST_POLL_INTERVAL);
                    case Ready _, Assigned _ ->
                        poll(slot, taken, slot.contact().failures() > 0 ? FAST_POLL_INTERVAL : POLL_INTERVAL);
                    case Offered offered -> send(offered.token(), new MachineOrder.Claim(offered.to()));
                    case Draining draining ->
                        send(
                                draining.token(),
                                new MachineOrder.Retire(draining.user(), draining.unused(), draining.rests()));
                    case Terminating ending -> {
                        if (ending.told().plus(POLL_INTERVAL).isBefore(now)) terminate(slot, ending);
                    }
                    case Stopped _ -> {}
                }
        }
    }

    private void poll(Slot slot, Taken taken, Duration after) {
        if (slot.contact().isQuietFor(after, now)) send(taken.token(), new MachineOrder.Query());
    }

    private Slot slotOf(SlotToken token) {
        return slots.getOrDefault(token.slot(), Slot.empty(token.slot()));
    }

    private void put(Slot slot) {
        Slot before = slots.put(slot.number(), slot);
        if (before == null || before.state().getClass() != slot.state().getClass()) changed = true;
    }
}
