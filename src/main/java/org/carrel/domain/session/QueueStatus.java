package org.carrel.domain.session;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.domain.Excerpts;
import org.carrel.domain.text.Message;

/// The status of a session that waits for an engine to run it.
/// @param reason a sentence for the user that says why the session waits
/// @param ahead the number of pods or jobs ahead of this one, if the engine knows it
/// @param expectedStart the engine's estimate, if it has one
public record QueueStatus(Message reason, OptionalInt ahead, Optional<Instant> expectedStart) {
    private static final int MAX_REASON_LENGTH = 500;

    public QueueStatus {
        reason = reason.mapText(it -> Excerpts.printable(it, MAX_REASON_LENGTH));
    }

    public static QueueStatus of(Message reason) {
        return new QueueStatus(reason, OptionalInt.empty(), Optional.empty());
    }
}
