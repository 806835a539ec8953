package org.carrel.feature.fronts.tunnel;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// Tells a program that speaks to Rserve that it can't, in words it knows: it is greeted, and its first command fails.
/// Source: Rserve's `src/include/Rsrv.h` (QAP1).
final class QapRefusal {
    private static final byte[] GREETING = "Rsrv0103QAP1\r\n\r\n--------------\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int HEADER = 16;
    private static final int ERROR = 0x10002;
    private static final int NOT_ALLOWED = 0x41;
    private static final int UNAVAILABLE = 0x62;
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration LINGER = Duration.ofSeconds(2);
    private static final int LINGER_READS = 64;

    private QapRefusal() {}

    static void say(Socket program, boolean allowed) throws IOException {
        program.setSoTimeout((int) PATIENCE.toMillis());
        program.getOutputStream().write(GREETING);
        InputStream in = program.getInputStream();
        byte[] command = in.readNBytes(HEADER);
        if (command.length < HEADER) return;
        int id = ByteBuffer.wrap(command).order(ByteOrder.LITTLE_ENDIAN).getInt(8);
        program.getOutputStream()
                .write(ByteBuffer.allocate(HEADER)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(ERROR | (allowed ? UNAVAILABLE : NOT_ALLOWED) << 24)
                        .putInt(0)
                        .putInt(id)
                        .putInt(0)
                        .array());
        program.shutdownOutput();
        // closing with bytes unread would destroy the answer on its way
        program.setSoTimeout((int) LINGER.toMillis());
        byte[] rest = new byte[8192];
        for (int i = 0; i < LINGER_READS && in.read(rest) >= 0; i++) {}
    }
}
