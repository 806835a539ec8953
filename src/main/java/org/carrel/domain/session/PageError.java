package org.carrel.domain.session;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.Comparator;

/// Summarizes the app errors that ended a browser page while the session's process kept running. The component names
/// are stored on disk and must not change.
/// @param first when the first error was detected
/// @param last when the latest error was detected
/// @param message the message of the latest error, from the session's log. Show it only to users who may read that log
/// @param mark identifies the latest error's log line, so that the same error is not reported twice
public record PageError(Instant first, Instant last, String message, int mark) {
    public static final int MAX_MESSAGE_LENGTH = 300;
    private static final Comparator<PageError> BY_TIME =
            Comparator.comparing(PageError::last).thenComparing(PageError::mark).thenComparing(PageError::message);

    public PageError {
        require(message.length() <= MAX_MESSAGE_LENGTH, "the message of a page error is too long");
    }

    public PageError merged(PageError other) {
        PageError later = BY_TIME.compare(this, other) >= 0 ? this : other;
        return new PageError(first.isBefore(other.first) ? first : other.first, later.last, later.message, later.mark);
    }
}
