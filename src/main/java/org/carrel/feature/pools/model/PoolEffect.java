package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.user.UserId;

/// What the shell is to do after a step. What comes of it returns as a `PoolEvent`. All but `Given` can be repeated,
/// by any number of managers.
public sealed interface PoolEffect {
    /// Have the engine launch a machine by this token; report `Launched` or `Refused`.
    /// @param bound   whom for; a part of what the token stands for
    /// @param decided the call must be void after `EngineGuarantees.lag`, so sign it with this time
    record Launch(SlotToken token, Optional<UserId> bound, Instant decided) implements PoolEffect {}

    /// Switch a stopped machine on; report `Refused` or nothing.
    record Start(SlotToken token) implements PoolEffect {}

    /// End it for ever. Nothing to report: the list will tell.
    record Terminate(SlotToken token, String why) implements PoolEffect {}

    /// Write on it. Nothing to report.
    record Tag(SlotToken token, RentedMachine.Notes notes) implements PoolEffect {}

    /// Tell the agent inside; report `Answered`, `Silent`, `Unheeded` or `Outranked`.
    record Tell(SlotToken token, long epoch, MachineOrder order) implements PoolEffect {}

    /// It is this user's: let them in.
    /// @param waited since the user first asked here
    record Given(UserId user, SlotToken token, Duration waited) implements PoolEffect {}

    /// Somebody came who had no machine, and waits no more. For the ledger.
    /// @param since when they first asked here
    /// @param until when there was a machine for them, or when they asked for the last time
    /// @param given false: they waited in vain
    record Waited(UserId user, Instant since, Instant until, boolean given) implements PoolEffect {}

    /// A machine ran for so long. For the ledger, where the same run has one line however often it is entered.
    record Enter(Run run) implements PoolEffect {}

    /// @param from  when it was switched on, by the engine's clock
    /// @param until when that ended
    record Run(SlotToken token, Instant from, Instant until) {}
}
