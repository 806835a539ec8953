package org.carrel.domain.node;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.List;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;

/// The configuration of a node's state machine.
/// @param reservationTimeout how long a session may wait in the start queue. The reservation is never renewed
/// @param launchGrace how long to wait for the result of a canceled launch before abandoning it
/// @param stopTimeout how long to wait for a session to stop before forcing the stop
/// @param endedRetention how long an ended session stays visible, so that its user can see why it ended
/// @param maxEndedSessions the maximum number of ended sessions to keep, at least 1. The oldest are removed first
/// @param retryAfter how long a requester should wait after a rejection
/// @param gpus the names of the GPUs for sessions, one for each GPU in the capacity
public record NodeRules(
        NodeName node,
        Capacity capacity,
        Duration reservationTimeout,
        Duration launchGrace,
        Duration stopTimeout,
        Duration endedRetention,
        int maxEndedSessions,
        Duration retryAfter,
        List<String> gpus) {
    public NodeRules {
        gpus = List.copyOf(gpus);
        require(gpus.size() == capacity.total().gpus(), "the number of GPU names must equal the number of GPUs");
        require(reservationTimeout.isPositive(), "the reservation lifetime must be greater than 0");
        require(launchGrace.isPositive(), "the launch grace period must be greater than 0");
        require(stopTimeout.isPositive(), "the stop timeout must be greater than 0");
        require(!endedRetention.isNegative(), "the retention time for ended sessions cannot be negative");
        require(maxEndedSessions >= 1, "the number of ended sessions to keep must be at least 1");
    }
}
