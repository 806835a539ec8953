package org.carrel.feature.pools.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.user.UserId;

/// A command from a pool manager to the agent on a machine. Every response is the machine's current ownership, which
/// shows whether the command took effect. All commands are therefore idempotent.
public sealed interface MachineOrder {
    record Query() implements MachineOrder {}

    record Claim(UserId user) implements MachineOrder {}

    /// Retires a machine that is no longer needed.
    /// @param holder the expected user, or empty if the machine is expected to be free. The command is refused if
    ///     the machine belongs to any other user
    /// @param unused the minimum idle time. The command is refused if the machine was used more recently
    /// @param rests whether a free machine should shut itself down instead of being terminated. A manager never
    ///     stops a machine through the provider, because a delayed request could arrive after the machine was
    ///     restarted for a user
    record Retire(Optional<UserId> holder, Duration unused, boolean rests) implements MachineOrder {
        public Retire {
            require(!unused.isNegative(), "the idle time cannot be negative");
        }
    }
}
