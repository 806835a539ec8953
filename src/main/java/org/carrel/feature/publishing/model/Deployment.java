package org.carrel.feature.publishing.model;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;

/// A request to build a version, unless it is already built, and usually to make it the live version.
/// @param id        the task ID that clients see
/// @param sequence  higher than that of every deployment that the gateway knew. Among the deployments that succeed, the
///                  one with the highest number decides which version is live.
/// @param version   the version's ID
/// @param by        only a label: the name may belong to somebody else by now
/// @param activates false if the version is only built for a preview
/// @param builder   empty if nothing had to be built, or if no node could build it
public record Deployment(
        String id,
        long sequence,
        int version,
        UserId by,
        Instant at,
        boolean activates,
        Optional<NodeName> builder,
        Outcome outcome) {

    /// If nodes disagree, the state that is listed later wins.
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

    Deployment ended(Outcome other) {
        return merged(new Deployment(id, sequence, version, by, at, activates, builder, other));
    }

    /// The sequence numbers differ if one copy came through an earlier version, which has only the time. That number is
    /// always the higher one.
    Deployment merged(Deployment other) {
        int order = Comparator.comparing(Outcome::state)
                .thenComparing(Outcome::toString)
                .compare(outcome, other.outcome);
        return new Deployment(
                id,
                Math.min(sequence, other.sequence),
                version,
                by,
                at,
                activates,
                builder,
                order >= 0 ? outcome : other.outcome);
    }
}
