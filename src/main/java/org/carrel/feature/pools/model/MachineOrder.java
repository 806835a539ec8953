package org.carrel.feature.pools.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.user.UserId;

/// What a pool's manager says to the agent inside a machine. The answer to each is whose the machine is now; whoever
/// reads in it what was asked for has got it. So all of them can be repeated.
public sealed interface MachineOrder {
    record Ask() implements MachineOrder {}

    record Claim(UserId user) implements MachineOrder {}

    /// The machine isn't wanted any more.
    /// @param holder refused when it is somebody else's meanwhile; empty: when it is anybody's
    /// @param unused refused when it was used within this
    /// @param rests  it is to switch itself off rather than to be ended; only a free one does. A machine is never
    ///               stopped from outside: such a call could come late, when it has been started for somebody
    record Retire(Optional<UserId> holder, Duration unused, boolean rests) implements MachineOrder {
        public Retire {
            require(!unused.isNegative(), "the idle time cannot be negative");
        }
    }
}
