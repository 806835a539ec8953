package org.carrel.server;

import java.time.Duration;
import java.time.Instant;

/// The deadline until which a newly started node waits to join the cluster before it starts sessions on its own. The
/// node waits because another member may already be running the same session.
record JoinDeadline(Instant started) {
    /// A node that finds no cluster within this time continues on its own.
    private static final Duration TIMEOUT_WITHOUT_PEERS = Duration.ofSeconds(30);
    /// The timeout that applies if other nodes respond. It is longer because a cluster exists, and a busy node can
    /// be slow to join.
    private static final Duration TIMEOUT_WITH_PEERS = Duration.ofMinutes(2);

    boolean hasPassed(Instant now, boolean hasRespondingPeers) {
        return now.isAfter(started.plus(hasRespondingPeers ? TIMEOUT_WITH_PEERS : TIMEOUT_WITHOUT_PEERS));
    }
}
