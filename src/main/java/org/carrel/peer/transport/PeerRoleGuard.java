package org.carrel.peer.transport;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;
import org.carrel.domain.machine.NodeId;
import org.carrel.peer.transport.PeerServerCounters.RejectionReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that a peer's certificate has a role that a request requires. Every rejection is counted, but only the first
/// for each peer is logged. This class is thread-safe.
final class PeerRoleGuard {
    private static final Logger log = LoggerFactory.getLogger(PeerRoleGuard.class);
    /// The maximum number of peers for which a rejection is logged.
    private static final int MAX_LOGGED_PEERS = 1_000;

    private final PeerServerCounters counts;
    private final Set<NodeId> logged = ConcurrentHashMap.newKeySet();

    PeerRoleGuard(PeerServerCounters counts) {
        this.counts = counts;
    }

    /// Returns the error message for the peer, or empty if the request is allowed.
    Optional<String> checkRoles(Peer peer, String operation, Set<Role> allowedRoles) {
        if (peer.hasAny(allowedRoles)) return Optional.empty();
        counts.countRejection(RejectionReason.ROLE);
        String reason = operation + " requires the role " + Role.describe(allowedRoles)
                + ", but the calling node's certificate only grants " + Role.describe(peer.roles());
        if (logged.size() < MAX_LOGGED_PEERS && logged.add(peer.node()))
            log.warn(
                    "rejected a call because the calling node does not have the required role peer={} reason=\"{}\"",
                    peer.node(),
                    reason);
        return Optional.of(reason);
    }
}
