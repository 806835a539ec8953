package org.carrel.domain.node;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.List;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;

/// What the node's decisions depend on besides its sessions.
/// @param reservationLife how long a session may wait for its turn to start; never renewed
/// @param launchGrace     how long a launch that is no longer wanted may take to report before it is given up
/// @param stopPatience    after which a stop that shows no end is asked for again, harder
/// @param endedKept       how long an ended session is still shown, so that its user learns why
/// @param endedMost       ended sessions kept at most, at least 1; the oldest go first
/// @param retryAfter      when to ask again after a refusal
/// @param gpus            names of those that sessions may have, as many as the capacity says
public record NodeRules(
        NodeName node,
        Capacity capacity,
        Duration reservationLife,
        Duration launchGrace,
        Duration stopPatience,
        Duration endedKept,
        int endedMost,
        Duration retryAfter,
        List<String> gpus) {
    public NodeRules {
        gpus = List.copyOf(gpus);
        require(gpus.size() == capacity.total().gpus(), "the number of GPU names must equal the number of GPUs");
        require(isPositive(reservationLife), "the reservation lifetime must be greater than 0");
        require(isPositive(launchGrace), "the launch grace period must be greater than 0");
        require(isPositive(stopPatience), "the stop timeout must be greater than 0");
        require(!endedKept.isNegative(), "the retention time for ended sessions cannot be negative");
        require(endedMost >= 1, "the number of ended sessions to keep must be at least 1");
    }

    /// Without GPUs.
    public NodeRules(
            NodeName node,
            Capacity capacity,
            Duration reservationLife,
            Duration launchGrace,
            Duration stopPatience,
            Duration endedKept,
            int endedMost,
            Duration retryAfter) {
        this(node, capacity, reservationLife, launchGrace, stopPatience, endedKept, endedMost, retryAfter, List.of());
    }

    private static boolean isPositive(Duration duration) {
        return !duration.isNegative() && !duration.isZero();
    }
}
