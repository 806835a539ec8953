package org.carrel.peer.transport;

import java.util.Optional;
import org.carrel.base.http.client.WebSocketKey;

/// Builds the server's response to a WebSocket upgrade request (RFC 6455, section 4.2).
public final class WebSocketUpgradeResponse {
    private WebSocketUpgradeResponse() {}

    /// Returns the status line and headers of a 101 response, or empty if the key or version is invalid.
    /// @param key the `Sec-WebSocket-Key` header
    /// @param version the `Sec-WebSocket-Version` header
    /// @param protocol the selected subprotocol, if any
    public static Optional<String> head(Optional<String> key, Optional<String> version, Optional<String> protocol) {
        return key.filter(it -> WebSocketKey.isWellFormed(it) && version.equals(Optional.of("13")))
                .map(it -> "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                        + protocol.map(agreed -> "Sec-WebSocket-Protocol: " + agreed + "\r\n")
                                .orElse("")
                        + "Sec-WebSocket-Accept: " + WebSocketKey.acceptValue(it) + "\r\n\r\n");
    }
}
