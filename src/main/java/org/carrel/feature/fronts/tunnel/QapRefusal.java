package org.carrel.feature.fronts.tunnel;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// Rejects an Rserve client in its own protocol, by sending the normal greeting and then failing the first command.
/// Source: Rserve's `src/include/Rsrv.h` (QAP1).
final class QapRefusal {
    private static final byte[] GREETING = "Rsrv0103QAP1\r\n\r\n--------------\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int HEADER_BYTES = 16;
    private static final int ERROR = 0x10002;
    private static final int NOT_ALLOWED = 0x41;
    private static final int UNAVAILABLE = 0x62;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration LINGER = Duration.ofSeconds(2);
    private static final int LINGER_READS = 64;

    private QapRefusal() {}

    static void send(Socket client, boolean authorized) throws IOException {
        client.setSoTimeout((int) TIMEOUT.toMillis());
        client.getOutputStream().write(GREETING);
        InputStream in = client.getInputStream();
        byte[] command = in.readNBytes(HEADER_BYTES);
        if (command.length < HEADER_BYTES) return;
        int id = ByteBuffer.wrap(command).order(ByteOrder.LITTLE_ENDIAN).getInt(8);
        client.getOutputStream()
                .write(ByteBuffer.allocate(HEADER_BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(ERROR | (authorized ? UNAVAILABLE : NOT_ALLOWED) << 24)
                        .putInt(0)
                        .putInt(id)
                        .putInt(0)
                        .array());
        client.shutdownOutput();
        // Drain the input first. Closing a socket with unread data resets the connection, which could discard the
        // response.
        client.setSoTimeout((int) LINGER.toMillis());
        byte[] rest = new byte[8192];
        for (int i = 0; i < LINGER_READS && in.read(rest) >= 0; i++) {}
    }
}
