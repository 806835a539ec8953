package org.carrel.feature.courses.assignments;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import org.carrel.domain.machine.NodeName;

/// Notices that a gateway has come back into contact. After a partition, the homes on the other side can be
/// reachable a few seconds before that side's records arrive, and a handout cannot be taken back (ADR 135).
/// Only one thread may use an instance.
final class GatewayReturns {
    static final Duration CATCH_UP_TIME = Duration.ofSeconds(10);
    /// A gateway that keeps losing contact must not prevent a handout.
    private static final Duration MIN_INTERVAL = CATCH_UP_TIME.multipliedBy(2);

    private final Supplier<List<NodeName>> gateways;
    private final InstantSource time;
    private List<NodeName> previous = List.of();
    private Instant lastReturn = Instant.EPOCH;

    GatewayReturns(Supplier<List<NodeName>> gateways, InstantSource time) {
        this.gateways = gateways;
        this.time = time;
    }

    /// The first call returns false, because a node that starts has already waited for the records.
    boolean mayLackRecords() {
        List<NodeName> reachable = gateways.get();
        Instant now = time.instant();
        boolean hasReturned = !previous.isEmpty() && !previous.containsAll(reachable);
        previous = reachable;
        if (hasReturned && !isWithin(MIN_INTERVAL, now)) lastReturn = now;
        return isWithin(CATCH_UP_TIME, now);
    }

    private boolean isWithin(Duration limit, Instant now) {
        // The clock may have been set back.
        return Duration.between(lastReturn, now).abs().compareTo(limit) < 0;
    }
}
