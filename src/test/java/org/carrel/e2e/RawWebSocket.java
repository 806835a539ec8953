package org.carrel.e2e;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// A WebSocket client that lets the test control every header, including `Host`, which the JDK's client
/// restricts.
final class RawWebSocket implements AutoCloseable {
    private static final String KEY = "dGhlIHNhbXBsZSBub25jZQ==";

    final String statusLine;
    private final Socket socket;
    private final DataInputStream in;

    /// Connects to 127.0.0.1. Check `statusLine` before using the connection.
    RawWebSocket(int port, String host, String path, String... headers) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        StringBuilder head = new StringBuilder("GET " + path + " HTTP/1.1\r\nHost: " + host
                + "\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: "
                + KEY
                + "\r\n");
        for (String header : headers) head.append(header).append("\r\n");
        socket.getOutputStream().write(head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1));
        List<String> lines = readHead();
        statusLine = lines.isEmpty() ? "(closed)" : lines.getFirst();
    }

    boolean isOpen() {
        return statusLine.contains(" 101 ");
    }

    /// Sends unsolicited pongs periodically (RFC 6455, 5.5.3). This is needed if the socket is not read for a long
    /// time, because the gateway closes connections that do not respond to pings.
    void keepAlive() {
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    TimeUnit.SECONDS.sleep(5);
                    write(new byte[] {(byte) 0x8a, (byte) 0x80, 0, 0, 0, 0});
                }
            } catch (IOException | InterruptedException closed) {
                // The next read reports that the connection is closed.
            }
        });
    }

    private synchronized void write(byte[] frame) throws IOException {
        socket.getOutputStream().write(frame);
    }

    void sendText(String text) throws IOException {
        byte[] payload = text.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        frame.write(0x81);
        if (payload.length < 126) frame.write(0x80 | payload.length);
        else {
            frame.write(0x80 | 126);
            frame.write(payload.length >> 8);
            frame.write(payload.length);
        }
        frame.writeBytes(new byte[4]); // An all-zero mask is valid and leaves the payload unchanged.
        frame.writeBytes(payload);
        write(frame.toByteArray());
    }

    /// Returns the first matching text message, or empty if the server closes the connection or sends nothing for
    /// 60 seconds.
    Optional<String> await(Predicate<String> wanted) throws IOException {
        try {
            while (true) {
                int first = in.read();
                if (first < 0 || (first & 0x0f) == 0x8) return Optional.empty();
                long length = in.readUnsignedByte() & 0x7f;
                if (length == 126) length = in.readUnsignedShort();
                else if (length == 127)
                    length = ByteBuffer.wrap(in.readNBytes(8)).getLong();
                String text = new String(in.readNBytes((int) length), StandardCharsets.UTF_8);
                if ((first & 0x0f) == 0x1 && wanted.test(text)) return Optional.of(text);
            }
        } catch (SocketTimeoutException silence) {
            return Optional.empty();
        }
    }

    /// Reads until the server closes the connection. The timeout of 25 seconds expires before a ping or the
    /// once-a-minute access check could cause the close.
    /// @return the close code, or 1006 if the server sent none
    int awaitClose() throws IOException {
        socket.setSoTimeout(25_000);
        while (true) {
            int first = in.read();
            if (first < 0) return 1006;
            long length = in.readUnsignedByte() & 0x7f;
            if (length == 126) length = in.readUnsignedShort();
            else if (length == 127) length = ByteBuffer.wrap(in.readNBytes(8)).getLong();
            byte[] payload = in.readNBytes((int) length);
            if ((first & 0x0f) == 0x8) return payload.length < 2 ? 1006 : (payload[0] & 0xff) << 8 | payload[1] & 0xff;
        }
    }

    private List<String> readHead() throws IOException {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (int b = in.read(); b >= 0; b = in.read()) {
            if (b == '\n') {
                if (line.isEmpty()) return lines;
                lines.add(line.toString());
                line.setLength(0);
            } else if (b != '\r') line.append((char) b);
        }
        return lines;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
