package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Tracks a pool manager's communication with the agent on one machine.
/// @param firstSeen when this manager first learned of the machine
/// @param sentAt when the currently unanswered command was sent
/// @param lastResponse when the agent last responded
/// @param failures the number of consecutive unanswered commands
/// @param failingSince when the first of those failures was detected
record MachineContact(
        Instant firstSeen,
        Optional<Instant> sentAt,
        Optional<Instant> lastResponse,
        int failures,
        Optional<Instant> failingSince) {
    /// A command is considered lost if neither a response nor a failure is reported within this time.
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    static MachineContact initial(Instant now) {
        return new MachineContact(now, Optional.empty(), Optional.empty(), 0, Optional.empty());
    }

    MachineContact sentAt(Instant now) {
        return new MachineContact(firstSeen, Optional.of(now), lastResponse, failures, failingSince);
    }

    MachineContact answered(Instant now) {
        return new MachineContact(firstSeen, Optional.empty(), Optional.of(now), 0, Optional.empty());
    }

    /// Records that the machine's agent did not answer a command.
    ///
    /// If the timeout is noticed very late, this process was probably suspended. The agent may have answered other
    /// pool managers in the meantime, so the failure count restarts at 1.
    MachineContact unanswered(Instant now) {
        boolean wasSuspended = sentAt.filter(
                        at -> at.plus(RESPONSE_TIMEOUT.multipliedBy(2)).isBefore(now))
                .isPresent();
        return wasSuspended
                ? new MachineContact(firstSeen, Optional.empty(), lastResponse, 1, Optional.of(now))
                : new MachineContact(
                        firstSeen,
                        Optional.empty(),
                        lastResponse,
                        failures + 1,
                        failingSince.or(() -> Optional.of(now)));
    }

    boolean isWaiting(Instant now) {
        return sentAt.filter(at -> at.plus(RESPONSE_TIMEOUT).isAfter(now)).isPresent();
    }

    boolean isLost(Instant now) {
        return sentAt.isPresent() && !isWaiting(now);
    }

    boolean isQuietFor(Duration time, Instant now) {
        return lastResponse
                .or(() -> failingSince)
                .map(at -> !at.plus(time).isAfter(now))
                .orElse(true);
    }
}
