package org.carrel.peer.transport;

import java.util.Optional;

/// The application protocol of a peer connection, negotiated through ALPN (RFC 7301).
enum PeerProtocol {
    /// The agent's API for other nodes, which uses JSON over HTTP.
    API("carrel-api/1"),
    /// Carries each connection to a session in its own stream: a header, a status byte, and then the raw data.
    SESSION("carrel-session/1"),
    /// Carries each connection from published content to a gateway in its own stream: a status byte, and then HTTP.
    CONTENT("carrel-content/1");

    private final String alpn;

    PeerProtocol(String alpn) {
        this.alpn = alpn;
    }

    String alpn() {
        return alpn;
    }

    static Optional<PeerProtocol> of(String alpn) {
        for (PeerProtocol protocol : values()) if (protocol.alpn.equals(alpn)) return Optional.of(protocol);
        return Optional.empty();
    }
}
