package org.carrel.feature.pools.model;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.user.UserId;

/// A machine as the engine lists it. The list may be old, and parts of it older than others.
/// @param began the last time it was switched on, by the engine's clock
/// @param until when that came to its end: it stopped or was ended
/// @param isOutdated it was launched with other settings than today's
public record RentedMachine(
        SlotToken token, Standing standing, Instant began, Optional<Instant> until, Notes notes, boolean isOutdated) {
    public enum Standing {
        /// or is about to, or is stopping
        RUNNING,
        /// switched off, and can be started again
        STOPPED,
        /// is being ended
        ENDING,
        /// for ever
        ENDED
    }

    /// What managers wrote on it, for people and for each other. The last writer wins, and everybody reads it
    /// late: so nobody gets a machine because of it.
    /// @param ready  it was ready once, or was let go before it could be: its end says nothing against its image
    /// @param holder whose it is
    public record Notes(boolean ready, Optional<UserId> holder) {
        public static final Notes NONE = new Notes(false, Optional.empty());
    }

    boolean isThere() {
        return standing != Standing.ENDED;
    }
}
