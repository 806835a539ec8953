package org.carrel.feature.usage.api;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;

/// What a pool manager sees in one slot of its pool.
public sealed interface MachineObservation {
    /// No machine is running in the slot.
    record Off() implements MachineObservation {}

    /// @param user the user for whom the machine is running, if any
    /// @param since when the machine started to boot, became free, or was assigned to the user
    record Running(SlotToken token, UsageCategory use, Optional<UserId> user, Instant since)
            implements MachineObservation {}

    /// The machine is shutting down, and keeps its previous usage category.
    record Stopping() implements MachineObservation {}
}
