package org.carrel.peer.transport;

import java.time.Duration;

/// The limits and timeouts of the peer server.
/// @param connections the maximum number of connections from all peers
/// @param connectionsPerPeer the maximum number of connections from one node
/// @param handshakes the maximum number of concurrent handshakes
/// @param streams the maximum number of concurrent session streams and API calls
/// @param headerTimeout the timeout for receiving a stream header
/// @param connectTimeout the timeout for connecting to a workload
/// @param bodyBytes the maximum size of a call's request body
public record PeerServerLimits(
        int connections,
        int connectionsPerPeer,
        int handshakes,
        int streams,
        Duration headerTimeout,
        Duration connectTimeout,
        int bodyBytes) {
    public static final PeerServerLimits DEFAULT =
            new PeerServerLimits(2_000, 64, 64, 20_000, Duration.ofSeconds(5), Duration.ofSeconds(5), 1 << 20);
}
