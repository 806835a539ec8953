package org.carrel.feature.pools.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.user.UserId;

/// A command from a pool manager to the agent on a machine. All commands are idempotent. The agent always responds with
/// the machine's current ownership, which shows whether the command took effect.
public sealed interface MachineOrder {
    record Query() implements MachineOrder {}

    record Claim(UserId user) implements MachineOrder {}

    /// Retires a machine that is no longer needed.
    /// @param holder the expected user, or empty if the machine should be free. If the machine has any other user,
    ///     the agent refuses
    /// @param unused the minimum idle time. If the machine was used more recently, the agent refuses
    /// @param rests whether a free machine should power itself off instead of being terminated. The pool manager
    ///     never asks the cloud provider to stop a machine. Such a request could be delayed until the machine is
    ///     running again for a user
    record Retire(Optional<UserId> holder, Duration unused, boolean rests) implements MachineOrder {
        public Retire {
            require(!unused.isNegative(), "the idle time cannot be negative");
        }
    }
}
