package org.carrel.feature.pools.model;

import java.time.Instant;
import java.util.List;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;

/// An input to a pool manager's state machine. Events may be late, duplicated or out of order.
public sealed interface PoolEvent {
    /// The cloud provider's list of this pool's machines. The list is fetched every few seconds.
    /// @param requestedAt when the list was requested
    record Listed(List<RentedMachine> machines, Instant requestedAt) implements PoolEvent {
        public Listed {
            machines = List.copyOf(machines);
        }
    }

    /// The provider has a machine for this token, from this launch request or an earlier one.
    record Launched(SlotToken token, RentedMachine.Status status) implements PoolEvent {}

    record Refused(SlotToken token, Refusal reason) implements PoolEvent {}

    enum Refusal {
        /// The provider's rate limit was exceeded.
        THROTTLED,
        /// The provider currently has no capacity for this machine type.
        CAPACITY,
        /// The provider did not respond, so the outcome is unknown.
        UNANSWERED,
        /// The launch token was already used for another user or with other settings. That earlier launch may
        /// have created a machine.
        OTHERWISE,
        /// The launch can never succeed with these settings, for example because the image or a permission is
        /// missing.
        IMPOSSIBLE
    }

    /// A machine's agent responded to a command.
    /// @param use the current activity, which is meaningful only if the machine belongs to a user
    record Answered(SlotToken token, Ownership ownership, ActivitySignals use) implements PoolEvent {}

    /// A machine's agent did not respond in time.
    record TimedOut(SlotToken token) implements PoolEvent {}

    /// A machine's agent rejected a command, because the agent trusts another key or its clock is wrong.
    record OrderRejected(SlotToken token) implements PoolEvent {}

    /// A machine's agent refused a command, because the agent now obeys a newer pool manager.
    /// @param epoch the epoch of the newer manager
    record Outranked(long epoch) implements PoolEvent {}

    /// A user requests a machine or is still waiting. A waiting user repeats the request at least every 30 seconds.
    record Requested(UserId user) implements PoolEvent {}

    /// The user has stopped waiting.
    record Left(UserId user) implements PoolEvent {}

    /// The user has released the machine.
    record Released(UserId user) implements PoolEvent {}

    /// An administrator retires the machine in this slot.
    /// @param force whether to retire the machine even if it is assigned to a user. If false, an assigned machine
    ///     is left alone. It will never get another user, and is terminated anyway once it is idle
    record Retire(int slot, boolean force) implements PoolEvent {}

    /// An administrator changed the pool's configuration.
    record RulesChanged(PoolRules rules) implements PoolEvent {}

    /// A timer tick, which occurs every few seconds.
    record Tick() implements PoolEvent {}
}
