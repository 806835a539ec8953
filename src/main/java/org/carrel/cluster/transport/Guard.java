package org.carrel.cluster.transport;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.machine.NodeId;
import org.carrel.cluster.transport.DoorCounts.Turned;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stands behind a door and lets nobody ask for what the roles of its certificate don't allow. Each
/// refusal is counted; of one peer only the first is logged. Any thread.
final class Guard {
    private static final Logger log = LoggerFactory.getLogger(Guard.class);
    /// peers whose refusal is remembered; of more nothing is logged
    private static final int LOGGED_MOST = 1_000;

    private final DoorCounts counts;
    private final Set<NodeId> logged = ConcurrentHashMap.newKeySet();

    Guard(DoorCounts counts) {
        this.counts = counts;
    }

    /// @return why not, in a sentence for the peer; empty when it may
    Optional<String> objection(Peer peer, String what, Set<Role> asks) {
        if (peer.hasAny(asks)) return Optional.empty();
        counts.turnedAway(Turned.ROLE);
        String why = what + " requires the role " + Role.words(asks)
                + ", but the calling node's certificate only grants " + Role.words(peer.roles());
        if (logged.size() < LOGGED_MOST && logged.add(peer.node()))
            log.warn(
                    "rejected a call because the calling node does not have the required role peer={} why=\"{}\"",
                    peer.node(),
                    why);
        return Optional.of(why);
    }
}
