package org.carrel.gateway.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ThreadLocalRandom;

/// Builds the WebSocket control frames that the gateway itself sends.
public final class ControlFrames {
    public static final int GOING_AWAY = 1001;
    public static final int POLICY_VIOLATION = 1008;

    private ControlFrames() {}

    /// Returns an unmasked, empty ping frame for a client.
    public static ByteBuf ping(ByteBufAllocator allocator) {
        return allocator.buffer(2).writeByte(0x89).writeByte(0);
    }

    /// @param masked whether to mask the frame, as required for frames sent to a server
    /// @param reason the close reason, at most 100 ASCII characters
    public static ByteBuf close(ByteBufAllocator allocator, int code, String reason, boolean masked) {
        byte[] text = reason.getBytes(StandardCharsets.US_ASCII);
        byte[] payload = new byte[2 + text.length];
        payload[0] = (byte) (code >> 8);
        payload[1] = (byte) code;
        System.arraycopy(text, 0, payload, 2, text.length);
        ByteBuf frame = allocator.buffer(6 + payload.length).writeByte(0x88);
        frame.writeByte((masked ? 0x80 : 0) | payload.length);
        if (masked) {
            int mask = ThreadLocalRandom.current().nextInt();
            frame.writeInt(mask);
            for (int i = 0; i < payload.length; i++) payload[i] ^= (byte) (mask >> 8 * (3 - i % 4));
        }
        return frame.writeBytes(payload);
    }
}
