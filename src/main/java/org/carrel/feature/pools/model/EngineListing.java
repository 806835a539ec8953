package org.carrel.feature.pools.model;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.feature.pools.model.SlotState.Booting;
import org.carrel.feature.pools.model.SlotState.Empty;
import org.carrel.feature.pools.model.SlotState.Launching;
import org.carrel.feature.pools.model.SlotState.Stopped;
import org.carrel.feature.pools.model.SlotState.Taken;
import org.carrel.feature.pools.model.SlotState.Terminating;

/// What the engine's list changes in what is known of a slot. The list may be old, so only an end is believed at once.
/// @param asked when the list was asked for
record EngineListing(EngineGuarantees engine, Instant asked, Instant now) {
    /// @param machines of this slot, all that are listed
    Slot of(Slot before, List<RentedMachine> rentedMachines) {
        Slot slot = before;
        for (RentedMachine rentedMachine : rentedMachines)
            if (!rentedMachine.isThere())
                slot = slot.spent(rentedMachine.token().generation());
        Optional<RentedMachine> there = Optional.empty();
        for (RentedMachine rentedMachine : rentedMachines)
            if (rentedMachine.isThere()
                    && !slot.isSpent(rentedMachine.token().generation())
                    && there.filter(other -> isLater(other.token(), rentedMachine.token()))
                            .isEmpty()) there = Optional.of(rentedMachine);
        return there.isPresent() ? follow(slot, there.get()) : missed(slot);
    }

    private static boolean isLater(SlotToken one, SlotToken other) {
        return one.generation().compareTo(other.generation()) > 0;
    }

    private Slot follow(Slot slot, RentedMachine rentedMachine) {
        if (!(slot.state() instanceof Taken taken) || isLater(rentedMachine.token(), taken.token()))
            return adopted(slot, rentedMachine);
        // an earlier one, whose end this list doesn't show yet
        if (isLater(taken.token(), rentedMachine.token())) return slot;
        SlotState next = switch (rentedMachine.standing()) {
            case ENDING -> taken instanceof Terminating ? taken : ending(taken);
            case STOPPED -> isNews(slot, rentedMachine) ? new Stopped(taken.token()) : taken;
            case RUNNING ->
                switch (taken) {
                    case Launching launching -> launching.boot(launching.bound(), rentedMachine.began());
                    case Stopped stopped -> stopped.boot(Optional.empty(), rentedMachine.began());
                    // somebody started it again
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

    /// It was switched off after it was last heard, or started.
    private static boolean isNews(Slot slot, RentedMachine rentedMachine) {
        Instant off = rentedMachine.until().orElse(Instant.MAX);
        boolean isBefore = slot.state() instanceof Booting booting && !off.isAfter(booting.since());
        return !isBefore && slot.contact().heard().filter(off::isBefore).isEmpty();
    }

    /// Another manager launched it, or this one before it died. All that is known of it is to be heard from inside.
    private Slot adopted(Slot slot, RentedMachine rentedMachine) {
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
        return adopting.in(state).with(MachineContact.begun(now)).with(rentedMachine.notes());
    }

    private Terminating ending(Taken taken) {
        return new Terminating(taken.token(), "the machine was terminated outside Carrel", now);
    }

    /// What exists is in each list that is asked for later than `lag` after it began.
    private Slot missed(Slot slot) {
        if (!(slot.state() instanceof Taken taken)) return slot;
        if (taken instanceof Launching) {
            boolean isOfEarlierRound = taken.token().generation().round() < engine.roundOf(slot.number(), asked);
            return isOfEarlierRound && engine.isSettled(slot.number(), asked) ? slot.in(new Empty()) : slot;
        }
        if (asked.isBefore(slot.contact().known())) return slot;
        Slot missing = slot.missing(asked);
        boolean isGone = !missing.missing().orElse(asked).plus(engine.lag()).isAfter(asked);
        return isGone ? slot.spent(taken.token().generation()) : missing;
    }
}
