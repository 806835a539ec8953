package org.carrel.feature.pools.model;

import java.time.Instant;
import java.util.List;
import org.carrel.domain.idle.UseSignals;
import org.carrel.domain.user.UserId;

/// What can happen to a pool's manager. News may be late, doubled or out of order.
public sealed interface PoolEvent {
    /// All machines with tokens of this pool, as the engine lists them; every few seconds.
    /// @param asked when that was asked for
    record Listed(List<RentedMachine> machines, Instant asked) implements PoolEvent {
        public Listed {
            machines = List.copyOf(machines);
        }
    }

    /// The engine has a machine by this token, from now or from before.
    record Launched(SlotToken token, RentedMachine.Standing standing) implements PoolEvent {}

    record Refused(SlotToken token, Refusal why) implements PoolEvent {}

    enum Refusal {
        /// too many calls
        THROTTLED,
        /// the engine has no such machine to give just now
        CAPACITY,
        /// nobody knows whether it took place
        UNANSWERED,
        /// by this token somebody has asked for a machine for another user, or with other settings. There may be one
        OTHERWISE,
        /// it will never be launched as it is set up: no such image, no right to
        IMPOSSIBLE
    }

    /// The agent inside a machine answered an order.
    /// @param use as it is just now; counts only when somebody holds the machine
    record Answered(SlotToken token, Ownership whose, UseSignals use) implements PoolEvent {}

    /// It didn't, in time.
    record Silent(SlotToken token) implements PoolEvent {}

    /// It answered that the order isn't for it to follow: it heeds managers with another key, or its clock is wrong.
    record Unheeded(SlotToken token) implements PoolEvent {}

    /// An agent inside follows a manager of a later epoch.
    record Outranked(long epoch) implements PoolEvent {}

    /// A user wants a machine, or still waits for it; repeated at least every half minute.
    record Wanted(UserId user) implements PoolEvent {}

    /// The user doesn't wait any more.
    record Left(UserId user) implements PoolEvent {}

    /// The user gives the machine back.
    record Done(UserId user) implements PoolEvent {}

    /// An administrator wants this slot's machine to go. One that is somebody's goes by itself when it is unused, and
    /// nobody else ever gets it, so only `now` changes anything for it.
    /// @param now also when somebody is at work there
    record Retire(int slot, boolean now) implements PoolEvent {}

    /// An administrator changed the rules.
    record Ruled(PoolRules rules) implements PoolEvent {}

    /// Time has passed; every few seconds.
    record Tick() implements PoolEvent {}
}
