package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.user.UserId;

/// What one manager knows of a slot.
/// ```
///          launch            exists          Free          offer             Held
/// Empty ----------> Launching -----> Booting -----> Ready <-----> Offered ---------> Assigned
///   ^                   | refused       ^             |                                  |
///   +-------------------+               | started     | drain                            | drain
///   |                                Stopped <---- Draining <----------------------------+
///   +---- the engine says: ended ---- Terminating <---+ Retired
/// ```
/// What the agent inside says replaces what was thought, whatever that was: another manager may have gone on meanwhile.
public sealed interface SlotState {
    /// one word, for pages and the API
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

    /// There is a machine, or soon will be.
    sealed interface Taken extends SlotState {
        SlotToken token();

        default Terminating end(String why) {
            return new Terminating(token(), why, Instant.MIN);
        }

        default Booting boot(Optional<UserId> bound, Instant since) {
            return new Booting(token(), bound, since, true);
        }
    }

    /// The engine hasn't answered.
    record Launching(SlotToken token, Optional<UserId> bound, Instant since) implements Taken {
        @Override
        public String word() {
            return "launching";
        }
    }

    /// It exists; the agent inside hasn't said that it is ready.
    /// @param bound  whom it is launched for, as far as known
    /// @param isOurs false: nobody may wait for it here; it was launched otherwise, or its agent heeds others
    record Booting(SlotToken token, Optional<UserId> bound, Instant since, boolean isOurs) implements Taken {
        Booting ours(boolean isOurs) {
            return new Booting(token, bound, since, isOurs);
        }

        @Override
        public String word() {
            return "booting";
        }
    }

    /// Warm, and nobody's.
    record Ready(SlotToken token, Instant since) implements Taken {
        @Override
        public String word() {
            return "ready";
        }

        Offered offer(UserId to) {
            return new Offered(token, to, since);
        }
    }

    /// It was claimed for a user, and the agent inside hasn't answered.
    /// @param since when it got ready
    record Offered(SlotToken token, UserId to, Instant since) implements Taken {
        @Override
        public String word() {
            return "ready";
        }

        Ready back() {
            return new Ready(token, since);
        }
    }

    /// @param since   when it became this user's
    /// @param verdict whether it goes on, and why
    record Assigned(SlotToken token, UserId user, Instant since, IdleVerdict verdict) implements Taken {
        @Override
        public String word() {
            return "assigned";
        }
    }

    /// The agent inside is asked to let it go, and may refuse.
    /// @param user   whose it is; nobody's when empty, and if it isn't, it stays
    /// @param unused as in `MachineOrder.Retire`
    /// @param rests  as in `MachineOrder.Retire`
    /// @param since  of one that was never ready: when it was switched on
    record Draining(SlotToken token, Optional<UserId> user, String why, Duration unused, boolean rests, Instant since)
            implements Taken {
        @Override
        public String word() {
            return "draining";
        }
    }

    /// Nobody can get it any more, and the engine is told so until it says that it has ended.
    /// @param told the last time
    record Terminating(SlotToken token, String why, Instant told) implements Taken {
        @Override
        public String word() {
            return "terminating";
        }
    }

    /// Switched off, and quicker to have than a new one.
    record Stopped(SlotToken token) implements Taken {
        @Override
        public String word() {
            return "stopped";
        }
    }
}
