package org.carrel.server;

import java.time.Duration;
import java.time.Instant;

/// Limits how long a node waits to join the cluster after Carrel's startup. While the node waits, it creates no
/// sessions, because another node may already be running the requested session.
record JoinDeadline(Instant started) {
    /// A node that finds no cluster within this time continues on its own.
    private static final Duration TIMEOUT_WITHOUT_PEERS = Duration.ofSeconds(30);
    /// The timeout for joining the cluster if other nodes respond. Their responses show that a cluster exists, and
    /// a busy node can be slow to join, so this timeout is longer than `TIMEOUT_WITHOUT_PEERS`.
    private static final Duration TIMEOUT_WITH_PEERS = Duration.ofMinutes(2);

    boolean hasPassed(Instant now, boolean hasRespondingPeers) {
        return now.isAfter(started.plus(hasRespondingPeers ? TIMEOUT_WITH_PEERS : TIMEOUT_WITHOUT_PEERS));
    }
}
