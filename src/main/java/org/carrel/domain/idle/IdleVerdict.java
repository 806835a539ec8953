package org.carrel.domain.idle;

import java.time.Instant;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The decision whether a session keeps running, with a reason that can be shown to the user.
public sealed interface IdleVerdict {
    String reason();

    /// Returns whether the session will be stopped regardless of further activity.
    default boolean stopsAnyway() {
        return switch (this) {
            case Keep keep -> keep.anyway();
            case Warn warn -> warn.anyway();
            case Stop stop -> true;
        };
    }

    /// The session keeps running.
    /// @param stopsAt when the session will be stopped if nothing changes, or `Instant.MAX` for never
    /// @param anyway whether the session is stopped at that time even if it is in use
    record Keep(String reason, Instant stopsAt, boolean anyway) implements IdleVerdict {
        public Keep(String reason, Instant stopsAt) {
            this(reason, stopsAt, false);
        }
    }

    /// The user must be warned that the session will be stopped.
    /// @param anyway whether the session is stopped even if it is in use
    record Warn(String reason, Instant stopsAt, boolean anyway) implements IdleVerdict {
        public Warn(String reason, Instant stopsAt) {
            this(reason, stopsAt, false);
        }
    }

    /// Pools send this record to other nodes, so `reason` stays a string.
    record Stop(String reason, @Nullable Message reasonMessage) implements IdleVerdict {
        public Stop(Message message) {
            this(message.text(), message);
        }

        public Message message() {
            return Message.read(reason, reasonMessage);
        }
    }
}
