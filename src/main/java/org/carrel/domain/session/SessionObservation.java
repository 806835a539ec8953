package org.carrel.domain.session;

import java.time.Instant;
import java.util.Optional;

/// What an agent knows of a session beyond its state.
/// @param launched  when its launcher was asked to start it; empty when an earlier program did that
/// @param ready     when it first answered, as it stands in the agent's journal
/// @param lastUse   when its user last did something, or it last computed
/// @param cpuMillis used since the start of its workload; never falls, but may begin lower after a restart
/// @param launcher  of its workload; empty before the launch
public record SessionObservation(
        Optional<Instant> launched,
        Optional<Instant> ready,
        Instant lastUse,
        long cpuMillis,
        long memoryBytes,
        String launcher) {
    /// of one that never came to its launch
    public static final SessionObservation NOTHING =
            new SessionObservation(Optional.empty(), Optional.empty(), Instant.EPOCH, 0, 0, "");
}
