package org.carrel.domain.session;

import static org.carrel.domain.Require.require;

import java.time.Instant;

/// Describes an idle session whose memory goes to swap (docs/adr/0100). The session stays ready and keeps running.
/// @param swapBytes how much of the session's memory was in swap after it was last paged out
/// @param isExpendable whether the idle timeout would have stopped the session if it could not sleep. Such a session
///     is stopped as soon as it is in the way, for example of a drain
public record Sleep(Instant since, long swapBytes, boolean isExpendable) {
    public Sleep {
        require(swapBytes >= 0, "the memory in swap cannot be negative");
    }

    public static Sleep startingAt(Instant since) {
        return new Sleep(since, 0, false);
    }
}
