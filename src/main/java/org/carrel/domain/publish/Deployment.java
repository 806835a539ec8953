package org.carrel.domain.publish;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;

/// Somebody's wish that a version be built, where it isn't yet, and perhaps be the live one.
/// @param id        what clients call it, as a task
/// @param version   its id
/// @param at        later than all others that were known of the app: of those that succeed, the last one is live
/// @param activates else the version is only made ready for a preview
/// @param builder   empty where nothing had to be built, or no machine could
public record Deployment(
        String id, int version, UserId by, Instant at, boolean activates, Optional<NodeName> builder, Outcome outcome) {

    /// Where nodes disagree, the one further down holds.
    public enum State {
        RUNNING,
        FAILED,
        SUCCEEDED,
        /// Its builder fell silent and a client was told that it failed. That stays true, whatever the builder did.
        ABANDONED
    }

    /// @param error why it failed, with the next step; else empty
    /// @param log   of its build
    public record Outcome(State state, String error, Optional<Digest> log) {
        public static final Outcome RUNNING = new Outcome(State.RUNNING, "", Optional.empty());

        private static final int ERROR_MOST = 2000;

        public Outcome {
            if (error.length() > ERROR_MOST) error = error.substring(0, ERROR_MOST - 1) + "…";
        }
    }

    public boolean runs() {
        return outcome.state() == State.RUNNING;
    }

    public boolean succeeded() {
        return outcome.state() == State.SUCCEEDED;
    }

    Deployment merged(Outcome other) {
        int order = Comparator.comparing(Outcome::state)
                .thenComparing(Outcome::toString)
                .compare(outcome, other);
        return order >= 0 ? this : new Deployment(id, version, by, at, activates, builder, other);
    }
}
