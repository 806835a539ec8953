package org.carrel.feature.pools.model;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.Generation;
import org.carrel.domain.machine.SlotToken;
import org.carrel.feature.pools.model.SlotState.Booting;
import org.carrel.feature.pools.model.SlotState.Empty;
import org.carrel.feature.pools.model.SlotState.Launching;
import org.carrel.feature.pools.model.SlotState.Stopped;
import org.carrel.feature.pools.model.SlotState.Taken;
import org.carrel.feature.pools.model.SlotState.Terminating;

/// Reconciles the state of a pool slot with the cloud provider's list of machines. The list may be stale. Only a listed
/// termination is trusted immediately, because a termination is final.
/// @param requestedAt when the list was requested
record EngineListing(EngineGuarantees engine, Instant requestedAt, Instant now) {
    /// @param rentedMachines all listed machines of this slot
    Slot reconcile(Slot before, List<RentedMachine> rentedMachines) {
        Slot slot = before;
        for (RentedMachine rentedMachine : rentedMachines)
            if (!rentedMachine.isThere())
                slot = slot.spent(rentedMachine.token().generation());
        Optional<RentedMachine> newest = Optional.empty();
        for (RentedMachine rentedMachine : rentedMachines)
            if (rentedMachine.isThere()
                    && !slot.isSpent(rentedMachine.token().generation())
                    && newest.filter(other -> isLater(other.token(), rentedMachine.token()))
                            .isEmpty()) newest = Optional.of(rentedMachine);
        return newest.isPresent() ? applyListed(slot, newest.get()) : applyUnlisted(slot);
    }

    private static boolean isLater(SlotToken one, SlotToken other) {
        return one.generation().compareTo(other.generation()) > 0;
    }

    private Slot applyListed(Slot slot, RentedMachine rentedMachine) {
        if (!(slot.state() instanceof Taken taken) || isLater(rentedMachine.token(), taken.token()))
            return adopt(slot, rentedMachine);
        // The machine is from an earlier generation, and the list does not show its termination yet.
        if (isLater(taken.token(), rentedMachine.token())) return slot;
        SlotState next = switch (rentedMachine.standing()) {
            case ENDING -> taken instanceof Terminating ? taken : ending(taken);
            case STOPPED -> isStopCurrent(slot, rentedMachine) ? new Stopped(taken.token()) : taken;
            case RUNNING ->
                switch (taken) {
                    case Launching launching -> launching.boot(launching.bound(), rentedMachine.began());
                    case Stopped stopped -> stopped.boot(Optional.empty(), rentedMachine.began());
                    // The machine was restarted.
                    case Booting booting
                    when rentedMachine.began().isAfter(booting.since()) ->
                        booting.boot(booting.bound(), rentedMachine.began());
                    default -> taken;
                };
            case ENDED ->
                throw new IllegalStateException(
                        rentedMachine.token() + " was terminated but is still in the list of active machines");
        };
        return slot.in(next).with(rentedMachine.notes());
    }

    /// Returns whether the provider's "stopped" status is up to date. The status is outdated if the machine has
    /// responded or been started since the stop.
    private static boolean isStopCurrent(Slot slot, RentedMachine rentedMachine) {
        Instant off = rentedMachine.until().orElse(Instant.MAX);
        boolean isBefore = slot.state() instanceof Booting booting && !off.isAfter(booting.since());
        return !isBefore && slot.contact().lastResponse().filter(off::isBefore).isEmpty();
    }

    /// Takes over a listed machine that this process did not launch. Another pool manager launched it, or this node
    /// did before Carrel restarted. The machine's actual state is unknown until its agent responds.
    private Slot adopt(Slot slot, RentedMachine rentedMachine) {
        SlotToken token = rentedMachine.token();
        Generation generation = token.generation();
        Slot adopting = generation.number() == 1
                ? slot
                : slot.spent(new Generation(generation.round(), generation.number() - 1));
        Booting booting = new Booting(token, rentedMachine.notes().holder(), rentedMachine.began(), true);
        SlotState state = switch (rentedMachine.standing()) {
            case STOPPED -> new Stopped(token);
            case ENDING -> ending(booting);
            default -> booting;
        };
        return adopting.in(state).with(MachineContact.initial(now)).with(rentedMachine.notes());
    }

    private Terminating ending(Taken taken) {
        return new Terminating(taken.token(), "the machine was terminated outside Carrel", now);
    }

    /// Handles a slot whose machine is missing from the cloud provider's list. A new machine can take up to
    /// `EngineGuarantees.lag` to appear. The machine counts as gone only after it has been missing for that long.
    private Slot applyUnlisted(Slot slot) {
        if (!(slot.state() instanceof Taken taken)) return slot;
        if (taken instanceof Launching) {
            boolean isOfEarlierRound = taken.token().generation().round() < engine.roundOf(slot.number(), requestedAt);
            return isOfEarlierRound && engine.isSettled(slot.number(), requestedAt) ? slot.in(new Empty()) : slot;
        }
        if (requestedAt.isBefore(slot.contact().firstSeen())) return slot;
        Slot missing = slot.missingSince(requestedAt);
        boolean isGone =
                !missing.missingSince().orElse(requestedAt).plus(engine.lag()).isAfter(requestedAt);
        return isGone ? slot.spent(taken.token().generation()) : missing;
    }
}
