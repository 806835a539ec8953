package org.carrel.feature.publishing.model;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import org.carrel.domain.Digest;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;

/// A request to build a version of an app and, usually, to make that version live. If the version is already built, the
/// build is skipped.
/// @param id the task ID that clients see
/// @param sequence the time in milliseconds, raised above the numbers of all deployments that the gateway knows.
///     The successful deployment with the highest number determines the live version. 0.17.0 only counts up.
///     COMPAT(0.17.0)
/// @param version the version's ID
/// @param by the requesting user, for display only. The name may now belong to another user
/// @param activates false if the version is only built for a preview
/// @param builder the node that builds the version. Empty if no build was needed or no node could build the version
public record Deployment(
        String id,
        long sequence,
        int version,
        UserId by,
        Instant at,
        boolean activates,
        Optional<NodeName> builder,
        Outcome outcome) {

    static final Comparator<Deployment> NEWEST_FIRST = Comparator.comparingLong(Deployment::sequence)
            .thenComparing(Deployment::id)
            .reversed();

    /// The state of a deployment. If two nodes recorded different states, the constant that is declared later wins.
    public enum State {
        RUNNING,
        FAILED,
        SUCCEEDED,
        /// The build node stopped responding, and the failure was reported to a client. This state is final
        /// even if the build later succeeds.
        ABANDONED
    }

    /// @param error the reason for the failure and what to do next, or an empty string
    /// @param log the digest of the build log
    public record Outcome(State state, String error, Optional<Digest> log, Optional<Message> errorMessage) {
        public static final Outcome RUNNING = new Outcome(State.RUNNING, Message.EMPTY, Optional.empty());

        private static final int MAX_ERROR_LENGTH = 2000;

        public Outcome {
            error = truncate(error);
            errorMessage = errorMessage.map(it -> it.mapText(Outcome::truncate));
        }

        public Outcome(State state, Message error, Optional<Digest> log) {
            this(state, error.text(), log, Optional.ofNullable(error.toField()));
        }

        private static String truncate(String text) {
            return text.length() <= MAX_ERROR_LENGTH ? text : text.substring(0, MAX_ERROR_LENGTH - 1) + "…";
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

    /// Merges two records of the same deployment and keeps the lower sequence number. COMPAT(c597d6f5): If a record
    /// passed through an earlier Carrel version, its sequence number was replaced by a timestamp. That timestamp is
    /// never lower than the original number.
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
