package org.carrel.e2e;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;

/// A connection to the `traffic` test app. The data consists of numbered lines, so that any lost or misplaced byte is
/// detected.
final class LineTraffic implements AutoCloseable {
    private static final int LINE_BYTES = 16;
    private static final int LINES_PER_BATCH = 4096;

    private final String host;
    private final String token;
    private final Socket socket;
    private final InputStream in;

    LineTraffic(int port, String host, String token) throws IOException {
        this.host = host;
        this.token = token;
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
        in = new BufferedInputStream(socket.getInputStream());
    }

    void sendRequest(String method, String path, long contentLength, String... headers) throws IOException {
        StringBuilder request = new StringBuilder(method + " " + path + " HTTP/1.1\r\nHost: " + host
                + "\r\nAuthorization: Bearer " + token + "\r\nOrigin: http://" + host + "\r\n");
        for (String header : headers) request.append(header).append("\r\n");
        if (contentLength > 0)
            request.append("Content-Length: ").append(contentLength).append("\r\n");
        write(request.append("\r\n").toString().getBytes(US_ASCII));
    }

    String readHead() throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.length() < 4 || !head.substring(head.length() - 4).equals("\r\n\r\n")) {
            int b = in.read();
            if (b < 0) throw new EOFException("closed after \"" + head + "\"");
            head.append((char) b);
        }
        return head.toString();
    }

    /// Reads a response that has a Content-Length header, and returns its body.
    String readResponse() throws IOException {
        String head = readHead();
        int at = head.indexOf("Content-Length: ");
        if (!head.startsWith("HTTP/1.1 200 ") || at < 0) throw new IOException(head);
        return new String(in.readNBytes(Integer.parseInt(head.substring(at + 16, head.indexOf('\r', at)))), US_ASCII);
    }

    void readLines(int from, int to) throws IOException {
        for (int at = from; at < to; at += LINES_PER_BATCH) {
            byte[] wanted = lines(at, Math.min(to, at + LINES_PER_BATCH));
            byte[] read = in.readNBytes(wanted.length);
            int wrong = Arrays.mismatch(wanted, read);
            if (wrong >= 0) throw new AssertionError("other bytes from byte " + (16L * at + wrong) + " on");
        }
    }

    void writeLines(int from, int to) throws IOException {
        for (int at = from; at < to; at += LINES_PER_BATCH) write(lines(at, Math.min(to, at + LINES_PER_BATCH)));
    }

    /// Sends lines and verifies their echo continuously until `over` is set.
    /// @return the number of bytes sent, or a description of the failure
    Object echo(AtomicBoolean over) {
        int at = 0;
        try {
            for (; !over.get(); at += 10) {
                writeLines(at, at + 10);
                readLines(at, at + 10);
            }
            return (long) LINE_BYTES * at;
        } catch (IOException | AssertionError wrong) {
            return "at line " + at + ": " + wrong;
        }
    }

    void finishSending() throws IOException {
        socket.shutdownOutput();
    }

    /// Reads until the server closes or resets the connection.
    String readRemaining() {
        StringBuilder rest = new StringBuilder();
        byte[] some = new byte[1 << 16];
        try {
            for (int count = in.read(some); count >= 0; count = in.read(some))
                rest.append(new String(some, 0, count, US_ASCII));
        } catch (IOException reset) {
            // A reset also counts as the end of the stream.
        }
        return rest.toString();
    }

    private void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /// Returns numbered lines, each consisting of 15 zero-padded digits and a newline.
    private static byte[] lines(int from, int to) {
        byte[] lines = new byte[LINE_BYTES * (to - from)];
        Arrays.fill(lines, (byte) '0');
        for (int line = from; line < to; line++) {
            int end = LINE_BYTES * (line - from) + LINE_BYTES - 1;
            lines[end] = '\n';
            for (int left = line, at = end - 1; left > 0; left /= 10, at--) lines[at] = (byte) ('0' + left % 10);
        }
        return lines;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
