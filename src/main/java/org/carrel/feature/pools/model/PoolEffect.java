package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.usage.api.MachineRun;

/// An action that the pool manager must perform after a state transition. The result is reported as a `PoolEvent`. All
/// effects except `GrantAccess` are idempotent, even across managers.
public sealed interface PoolEffect {
    /// Asks the cloud provider to launch a machine with this token. The result is `Launched` or
    /// `Refused`.
    /// @param bound the user for whom the machine is launched, which is part of the request that the token
    ///     identifies
    /// @param decided the time with which to sign the request, so that the request expires within
    ///     `EngineGuarantees.lag`
    record Launch(SlotToken token, Optional<UserId> bound, Instant decided) implements PoolEffect {}

    /// Starts a stopped machine. Only a failure is reported, as `Refused`.
    record Start(SlotToken token) implements PoolEffect {}

    /// Terminates a machine. No result is reported. The termination appears in the cloud provider's next list of
    /// machines.
    record Terminate(SlotToken token, String why) implements PoolEffect {}

    /// Writes tags on a machine. No result is reported.
    record Tag(SlotToken token, RentedMachine.Notes notes) implements PoolEffect {}

    /// Sends a command to the machine's agent. The result is `Answered`, `TimedOut`, `OrderRejected` or `Outranked`.
    record SendOrder(SlotToken token, long epoch, MachineOrder order) implements PoolEffect {}

    /// Gives the user access to the machine that is now assigned to them.
    /// @param waited the time since the user's first request to this manager
    record GrantAccess(UserId user, SlotToken token, Duration waited) implements PoolEffect {}

    /// Records in the usage ledger how long a user waited for a machine.
    /// @param since the time of the user's first request to this pool manager
    /// @param until when the user got a machine. If the user gave up, the time of the last request
    /// @param given whether the user got a machine
    record RecordWait(UserId user, Instant since, Instant until, boolean given) implements PoolEffect {}

    /// Records a machine's running time in the ledger. Recording the same run again adds no second entry.
    record RecordRun(MachineRun run) implements PoolEffect {}
}
