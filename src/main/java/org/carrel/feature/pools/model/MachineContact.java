package org.carrel.feature.pools.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// What one manager has heard of the agent inside a machine.
/// @param known  when this manager first knew of the machine
/// @param told   when it was told something that it hasn't answered yet
/// @param heard  its last answer
/// @param silent orders in a row without an answer
/// @param since  when the first of those was noticed
record MachineContact(
        Instant known, Optional<Instant> told, Optional<Instant> heard, int silent, Optional<Instant> since) {
    /// An answer that takes longer has been lost, and so has the word that there was none.
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    static MachineContact begun(Instant now) {
        return new MachineContact(now, Optional.empty(), Optional.empty(), 0, Optional.empty());
    }

    MachineContact told(Instant now) {
        return new MachineContact(known, Optional.of(now), heard, silent, since);
    }

    MachineContact answered(Instant now) {
        return new MachineContact(known, Optional.empty(), Optional.of(now), 0, Optional.empty());
    }

    /// Who notices it much too late has stood still itself, and what was silent before may have spoken to others since.
    MachineContact unanswered(Instant now) {
        boolean slept = told.filter(at -> at.plus(PATIENCE.multipliedBy(2)).isBefore(now))
                .isPresent();
        return slept
                ? new MachineContact(known, Optional.empty(), heard, 1, Optional.of(now))
                : new MachineContact(known, Optional.empty(), heard, silent + 1, since.or(() -> Optional.of(now)));
    }

    boolean isWaiting(Instant now) {
        return told.filter(at -> at.plus(PATIENCE).isAfter(now)).isPresent();
    }

    boolean isLost(Instant now) {
        return told.isPresent() && !isWaiting(now);
    }

    boolean isQuietFor(Duration time, Instant now) {
        return heard.or(() -> since).map(at -> !at.plus(time).isAfter(now)).orElse(true);
    }
}
