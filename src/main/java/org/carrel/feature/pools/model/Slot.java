package org.carrel.feature.pools.model;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.user.UserId;

/// One of the places of a pool, and what one manager knows of it.
/// @param spent   the latest generation that has ended, by the engine's own word; nothing else makes it rise
/// @param notes   on its machine, as last listed
/// @param noted   when this manager last wrote some
/// @param missing since which list its machine has been missing in all lists
/// @param inVain  for whom its next machine was asked for when there was none to be had. An engine may keep to that,
/// and
///                refuse the same token for anybody else (EC2: `IdempotentParameterMismatch`)
public record Slot(
        int number,
        Optional<Generation> spent,
        SlotState state,
        MachineContact contact,
        RentedMachine.Notes notes,
        Optional<Instant> noted,
        Optional<Instant> missing,
        Optional<UserId> inVain) {
    static Slot empty(int number) {
        return new Slot(
                number,
                Optional.empty(),
                new SlotState.Empty(),
                MachineContact.begun(Instant.EPOCH),
                RentedMachine.Notes.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    Slot in(SlotState next) {
        return new Slot(number, spent, next, contact, notes, noted, missing, inVain);
    }

    Slot with(MachineContact next) {
        return new Slot(number, spent, state, next, notes, noted, missing, inVain);
    }

    Slot with(RentedMachine.Notes seen) {
        return new Slot(number, spent, state, contact, seen, noted, Optional.empty(), inVain);
    }

    Slot refused(Optional<UserId> user) {
        return new Slot(number, spent, state, contact, notes, noted, missing, user);
    }

    Slot noted(RentedMachine.Notes written, Instant now) {
        return new Slot(number, spent, state, contact, written, Optional.of(now), missing, inVain);
    }

    Slot missing(Instant since) {
        return new Slot(number, spent, state, contact, notes, noted, Optional.of(missing.orElse(since)), inVain);
    }

    /// This generation and all before it have ended.
    Slot spent(Generation generation) {
        Generation latest =
                spent.filter(known -> known.compareTo(generation) > 0).orElse(generation);
        boolean isOver = state instanceof SlotState.Taken taken
                && taken.token().generation().compareTo(latest) <= 0;
        Slot next = isOver ? empty(number) : this;
        return new Slot(
                number,
                Optional.of(latest),
                next.state,
                next.contact,
                next.notes,
                next.noted,
                next.missing,
                next.inVain);
    }

    boolean isSpent(Generation generation) {
        return spent.filter(latest -> latest.compareTo(generation) >= 0).isPresent();
    }

    /// The next generation, for whoever counts along in this round.
    Generation next(long round) {
        return spent.filter(latest -> latest.round() == round)
                .map(Generation::next)
                .orElse(Generation.first(round));
    }

    boolean isAbout(SlotToken token) {
        return state instanceof SlotState.Taken taken && taken.token().equals(token);
    }
}
