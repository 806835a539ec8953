package org.carrel.session;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.quota.QuotaExceeded;
import org.carrel.domain.session.Session;

/// The answer to "begin". Only the agent of a node decides.
public sealed interface Begun {
    record Granted(Session session) implements Begun {}

    /// the key already has a live session
    record Existing(Session session) implements Begun {}

    /// @param shortage a sentence: what is missing, and how much there is
    record Full(String shortage, Duration retryAfter) implements Begun {}

    /// It stands in line, or waits for a machine to be back. Asking again with the same ticket keeps its place.
    /// @param expected how long it will take yet, when that is known
    record Waiting(PlacementStage why, Duration again, Optional<ExpectedWait> expected) implements Begun {
        public Waiting(PlacementStage why, Duration again) {
            this(why, again, Optional.empty());
        }
    }

    /// The user has all that the rules allow.
    record Limited(QuotaExceeded excess) implements Begun {}

    record Draining() implements Begun {}

    /// @param why a sentence with the next step: no such app here, its kind can't run here, the disk is full
    record Impossible(String why) implements Begun {}
}
