package org.carrel.cluster.claim;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.carrel.domain.machine.NodeName;

/// What a feature's record says about the gateway that last took a task. This type is never stored.
public record TaskClaim(NodeName holder, State state) {
    private static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

    public enum State {
        /// The holder keeps the task while it responds.
        HELD,
        /// The holder has the first turn, but the other gateways no longer wait for it.
        EXPIRED,
        /// The holder has the last turn, because the cause of the failure may be local to it.
        FAILED
    }

    public static TaskClaim heldBy(NodeName holder) {
        return new TaskClaim(holder, State.HELD);
    }

    /// Returns a claim that expires by the wall clock, so that restarts of the other gateways do not prolong it.
    public static TaskClaim dated(NodeName holder, Instant writtenAt, Duration lifetime, Instant now) {
        boolean isValid = isPlausible(writtenAt, now) && now.isBefore(writtenAt.plus(lifetime));
        return new TaskClaim(holder, isValid ? State.HELD : State.EXPIRED);
    }

    /// A gateway whose clock is far ahead must not postpone the other gateways' work.
    public static boolean isPlausible(Instant writtenAt, Instant now) {
        return writtenAt.isBefore(now.plus(MAX_CLOCK_SKEW));
    }

    public TaskClaim failedIf(boolean hasFailed) {
        return hasFailed ? new TaskClaim(holder, State.FAILED) : this;
    }

    public boolean isHeldAmong(List<NodeName> candidates) {
        return state == State.HELD && candidates.contains(holder);
    }
}
