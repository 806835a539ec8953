package org.carrel.peer.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;

/// A socket that tunnels its bytes through WebSocket frames. Output is split into frames of a size that the test
/// chooses. The method `writeRaw` bypasses the framing.
final class FrameSocket extends Socket {
    private final int fragmentSize;
    private final InputStream frames = new Frames();
    private final OutputStream fragments = new Fragments();
    final String statusLine;
    private int left;

    /// @param fragmentSize the maximum number of payload bytes per frame
    /// @param headers additional request headers, each terminated by CRLF
    FrameSocket(int port, String headers, int fragmentSize) throws IOException {
        super(InetAddress.getLoopbackAddress(), port);
        this.fragmentSize = fragmentSize;
        setSoTimeout(20_000);
        super.getOutputStream()
                .write(("GET " + PeerWebSocketEndpoint.PATH + " HTTP/1.1\r\nHost: localhost:" + port
                                + "\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n" + headers + "\r\n")
                        .getBytes(ISO_8859_1));
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        while (!head.toString(ISO_8859_1).endsWith("\r\n\r\n")) {
            int next = super.getInputStream().read();
            if (next < 0) break;
            head.write(next);
        }
        statusLine = head.toString(ISO_8859_1).lines().findFirst().orElse("(closed)");
    }

    static FrameSocket open(int port, int fragmentSize) throws IOException {
        return new FrameSocket(
                port,
                "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
                        + "Sec-WebSocket-Protocol: carrel-door\r\n",
                fragmentSize);
    }

    void writeRaw(int... bytes) throws IOException {
        byte[] all = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) all[i] = (byte) bytes[i];
        super.getOutputStream().write(all);
    }

    /// Returns the next byte without decoding frames, or -1 if the connection was closed or reset.
    int readRaw() {
        try {
            return super.getInputStream().read();
        } catch (IOException reset) {
            return -1;
        }
    }

    @Override
    public InputStream getInputStream() {
        return frames;
    }

    @Override
    public OutputStream getOutputStream() {
        return fragments;
    }

    private DataInputStream wire() throws IOException {
        return new DataInputStream(super.getInputStream());
    }

    private OutputStream out() throws IOException {
        return super.getOutputStream();
    }

    private final class Frames extends InputStream {
        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            while (left == 0) {
                int first = wire().read();
                if (first < 0 || (first & 0x0f) == 8) return -1;
                int size = wire().read() & 0x7f;
                left = size < 126 ? size : size == 126 ? wire().readUnsignedShort() : (int) wire().readLong();
            }
            int got = wire().read(into, from, Math.min(length, left));
            if (got > 0) left -= got;
            return got;
        }
    }

    private final class Fragments extends OutputStream {
        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            for (int at = 0; at < length; at += fragmentSize) {
                int size = Math.min(fragmentSize, length - at);
                boolean last = at + size == length;
                all.write((last ? 0x80 : 0) | (at == 0 ? 2 : 0));
                all.write(0x80 | size); // The masking key is zero, which leaves the payload unchanged.
                all.writeBytes(new byte[4]);
                all.write(bytes, from + at, size);
            }
            out().write(all.toByteArray());
        }
    }
}
