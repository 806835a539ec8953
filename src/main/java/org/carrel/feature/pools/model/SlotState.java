package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;

/// The state of a slot, as one pool manager knows it.
/// ```
///          launch            exists          Free          offer             Held
/// Empty ----------> Launching -----> Booting -----> Ready <-----> Offered ---------> Assigned
///   ^                   | refused       ^             |                                  |
///   +-------------------+               | started     | drain                            | drain
///   |                                Stopped <---- Draining <----------------------------+
///   +---- listed as terminated ------ Terminating <---+ Retired
/// ```
/// A report from the machine's agent overrides this state, because another manager may have acted in the meantime.
public sealed interface SlotState {
    /// Returns the state's keyword for pages and the API.
    String word();

    record Empty() implements SlotState {
        @Override
        public String word() {
            return "empty";
        }

        Launching launch(SlotToken token, Optional<UserId> bound, Instant now) {
            return new Launching(token, bound, now);
        }
    }

    /// A state in which the slot has a machine or is about to get one.
    sealed interface Taken extends SlotState {
        SlotToken token();

        default Terminating terminate(String reason) {
            return new Terminating(token(), reason, Instant.MIN);
        }

        default Booting boot(Optional<UserId> bound, Instant since) {
            return new Booting(token(), bound, since, true);
        }
    }

    /// The cloud provider has not yet responded to the launch request.
    record Launching(SlotToken token, Optional<UserId> bound, Instant since) implements Taken {
        @Override
        public String word() {
            return "launching";
        }
    }

    /// The machine exists, but its agent has not reported it as ready.
    /// @param bound the user for whom the machine was launched, if known
    /// @param isOurs false if this pool manager cannot expect to use the machine. Either the machine was launched
    ///     with other parameters, or its agent rejects this manager's commands
    record Booting(SlotToken token, Optional<UserId> bound, Instant since, boolean isOurs) implements Taken {
        Booting ours(boolean isOurs) {
            return new Booting(token, bound, since, isOurs);
        }

        @Override
        public String word() {
            return "booting";
        }
    }

    /// The machine is warm and unassigned.
    record Ready(SlotToken token, Instant since) implements Taken {
        @Override
        public String word() {
            return "ready";
        }

        Offered offer(UserId to) {
            return new Offered(token, to, since);
        }
    }

    /// The pool manager has asked the machine's agent to assign the machine to a user. The agent has not responded
    /// yet.
    /// @param since when the machine became ready
    record Offered(SlotToken token, UserId to, Instant since) implements Taken {
        @Override
        public String word() {
            return "ready";
        }

        Ready cancelOffer() {
            return new Ready(token, since);
        }
    }

    /// @param since when the machine was assigned to the user
    /// @param verdict whether the machine keeps running, and why
    record Assigned(SlotToken token, UserId user, Instant since, IdleVerdict verdict) implements Taken {
        @Override
        public String word() {
            return "assigned";
        }
    }

    /// The pool manager has asked the machine's agent to retire the machine. The agent may refuse.
    /// @param user the expected user, or empty if the machine should be free. If the machine has any other user, it
    ///     is kept
    /// @param unused the minimum idle time; see `MachineOrder.Retire`
    /// @param rests whether the machine should power off instead of being terminated
    /// @param since when the agent was asked. For a machine that never became ready, when it began to boot
    record Draining(SlotToken token, Optional<UserId> user, String why, Duration unused, boolean rests, Instant since)
            implements Taken {
        @Override
        public String word() {
            return "draining";
        }
    }

    /// The machine can no longer be assigned. The termination request is repeated until the provider confirms it.
    /// @param told when the request was last sent
    record Terminating(SlotToken token, String why, Instant told) implements Taken {
        @Override
        public String word() {
            return "terminating";
        }
    }

    /// The machine is stopped. Starting it is faster than launching a new machine.
    record Stopped(SlotToken token) implements Taken {
        @Override
        public String word() {
            return "stopped";
        }
    }
}
