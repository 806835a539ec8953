package org.carrel.cluster.transport;

import java.util.Optional;
import org.carrel.base.http.client.WebSocketKey;

/// What a server answers to who wants a WebSocket. Source: RFC 6455, 4.2.
public final class Upgrade {
    private Upgrade() {}

    /// @param key      `Sec-WebSocket-Key`
    /// @param version  `Sec-WebSocket-Version`
    /// @param protocol to be agreed on; empty: none
    /// @return the whole head of a 101; empty when key or version are wrong
    public static Optional<String> head(Optional<String> key, Optional<String> version, Optional<String> protocol) {
        return key.filter(it -> WebSocketKey.isWellFormed(it) && version.equals(Optional.of("13")))
                .map(it -> "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                        + protocol.map(agreed -> "Sec-WebSocket-Protocol: " + agreed + "\r\n")
                                .orElse("")
                        + "Sec-WebSocket-Accept: " + WebSocketKey.accepted(it) + "\r\n\r\n");
    }
}
