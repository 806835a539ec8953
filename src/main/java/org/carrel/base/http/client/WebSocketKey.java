package org.carrel.base.http.client;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.carrel.base.Digests;

/// Validates the key of a WebSocket opening handshake and computes the response to it (RFC 6455, section 4).
public final class WebSocketKey {
    private static final String MAGIC = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final int BYTES = 16;

    private WebSocketKey() {}

    public static boolean isWellFormed(String key) {
        try {
            return Base64.getDecoder().decode(key).length == BYTES;
        } catch (IllegalArgumentException no) {
            return false;
        }
    }

    /// Returns the `Sec-WebSocket-Accept` value for a `Sec-WebSocket-Key`.
    public static String acceptValue(String key) {
        byte[] digest = Digests.of("SHA-1").digest((key + MAGIC).getBytes(StandardCharsets.US_ASCII));
        return Base64.getEncoder().encodeToString(digest);
    }
}
