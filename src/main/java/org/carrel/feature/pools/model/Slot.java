package org.carrel.feature.pools.model;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.machine.Generation;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.usage.api.MachineObservation;
import org.carrel.feature.usage.api.MachineObservation.Running;
import org.carrel.feature.usage.api.UsageCategory;

/// A numbered position in a pool, and what this pool manager knows about the machine in it.
/// @param spent the generation of the slot's latest terminated machine. Only information from the cloud provider
///     advances this value
/// @param notes the machine's tags in the provider's latest list
/// @param noted when this manager last wrote the tags
/// @param missingSince when the machine disappeared from the provider's lists
/// @param refusedFor the user for whom the last launch was refused. The provider may remember that request and reject
///     the same token for another user (EC2: `IdempotentParameterMismatch`)
public record Slot(
        int number,
        Optional<Generation> spent,
        SlotState state,
        MachineContact contact,
        RentedMachine.Notes notes,
        Optional<Instant> noted,
        Optional<Instant> missingSince,
        Optional<UserId> refusedFor) {
    static Slot empty(int number) {
        return new Slot(
                number,
                Optional.empty(),
                new SlotState.Empty(),
                MachineContact.initial(Instant.EPOCH),
                RentedMachine.Notes.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    Slot in(SlotState next) {
        return new Slot(number, spent, next, contact, notes, noted, missingSince, refusedFor);
    }

    Slot with(MachineContact next) {
        return new Slot(number, spent, state, next, notes, noted, missingSince, refusedFor);
    }

    Slot with(RentedMachine.Notes seen) {
        return new Slot(number, spent, state, contact, seen, noted, Optional.empty(), refusedFor);
    }

    Slot refused(Optional<UserId> user) {
        return new Slot(number, spent, state, contact, notes, noted, missingSince, user);
    }

    Slot noted(RentedMachine.Notes written, Instant now) {
        return new Slot(number, spent, state, contact, written, Optional.of(now), missingSince, refusedFor);
    }

    Slot missingSince(Instant since) {
        return new Slot(
                number, spent, state, contact, notes, noted, Optional.of(missingSince.orElse(since)), refusedFor);
    }

    /// Records that the slot's machines up to and including this generation have terminated.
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
                next.missingSince,
                next.refusedFor);
    }

    boolean isSpent(Generation generation) {
        return spent.filter(latest -> latest.compareTo(generation) >= 0).isPresent();
    }

    /// Returns the generation of the slot's next machine in the given round.
    Generation next(long round) {
        return spent.filter(latest -> latest.round() == round)
                .map(Generation::next)
                .orElse(Generation.first(round));
    }

    boolean hasToken(SlotToken token) {
        return state instanceof SlotState.Taken taken && taken.token().equals(token);
    }

    /// Describes this slot for the usage ledger.
    public MachineObservation observation() {
        return switch (state) {
            case SlotState.Empty _, SlotState.Stopped _, SlotState.Launching _ -> new MachineObservation.Off();
            case SlotState.Booting(var token, var bound, var since, var _) ->
                new Running(token, UsageCategory.BOOTING, bound, since);
            case SlotState.Ready(var token, var since) ->
                new Running(token, UsageCategory.WARM, Optional.empty(), since);
            case SlotState.Offered(var token, var _, var since) ->
                new Running(token, UsageCategory.WARM, Optional.empty(), since);
            case SlotState.Assigned(var token, var user, var since, var verdict) -> {
                UsageCategory use = verdict instanceof IdleVerdict.Keep ? UsageCategory.USED : UsageCategory.IDLE;
                yield new Running(token, use, Optional.of(user), since);
            }
            case SlotState.Draining _, SlotState.Terminating _ -> new MachineObservation.Stopping();
        };
    }
}
