package org.carrel.tools.startupcache;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/// A minimal HTTP and WebSocket client that acts as the browser in the AOT training run. It uses raw sockets, because
/// an HTTP client library would add its own classes to the AOT cache.
final class TrainingClient {
    private static final int REQUESTS = 400;
    private static final int READ_TIMEOUT_MILLIS = 5_000;
    private static final int MAX_PAGE_BYTES = 4 << 20;
    private static final byte[] HELLO_FRAME = {(byte) 0x81, (byte) 0x85, 0, 0, 0, 0, 'h', 'e', 'l', 'l', 'o'};
    private static final byte[] CLOSE_FRAME = {(byte) 0x88, (byte) 0x80, 0, 0, 0, 0};

    private final int port;
    private final String token;

    TrainingClient(int port, String token) {
        this.port = port;
        this.token = token;
    }

    /// Fetches a portal page and ignores the response status.
    void fetchPage(String path) throws IOException {
        try (Socket socket = connect()) {
            send(socket, "GET " + path, "localhost", "Connection: close\r\nAccept: text/html\r\n");
            socket.getInputStream().readNBytes(MAX_PAGE_BYTES);
        }
    }

    /// Exercises a session by sending many requests on one connection, fetching its page, and echoing messages over
    /// a WebSocket.
    void exerciseSession(String id) throws IOException {
        String host = id + ".localhost";
        try (Socket socket = connect()) {
            InputStream in = new BufferedInputStream(socket.getInputStream());
            for (int i = 0; i < REQUESTS; i++) {
                send(socket, "GET /who", host, "Accept-Encoding: gzip\r\n");
                in.skipNBytes(contentLength(readHeaders(in)));
            }
            send(socket, "GET /", host, "Accept: text/html\r\nConnection: close\r\n");
            in.readNBytes(MAX_PAGE_BYTES);
        }
        try (Socket socket = connect()) {
            InputStream in = new BufferedInputStream(socket.getInputStream());
            send(
                    socket,
                    "GET /echo",
                    host,
                    "Origin: http://" + host + ":" + port + "\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                            + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n");
            String head = readHeaders(in);
            if (!head.startsWith("HTTP/1.1 101 "))
                throw new IOException(
                        "the WebSocket handshake failed: " + head.lines().findFirst());
            OutputStream out = socket.getOutputStream();
            for (int i = 0; i < REQUESTS; i++) {
                out.write(HELLO_FRAME);
                in.skipNBytes(HELLO_FRAME.length - 4); // Frames from the server have no four-byte mask.
            }
            out.write(CLOSE_FRAME);
        }
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        return socket;
    }

    private void send(Socket socket, String methodAndPath, String host, String extraHeaders) throws IOException {
        String head = methodAndPath + " HTTP/1.1\r\nHost: " + host + ":" + port + "\r\nAuthorization: Bearer " + token
                + "\r\n" + extraHeaders + "\r\n";
        socket.getOutputStream().write(head.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static String readHeaders(InputStream in) throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        for (int ends = 0; ends < 4; ) {
            int b = in.read();
            if (b < 0 || head.size() > 64 * 1024) throw new EOFException("the response headers are incomplete");
            head.write(b);
            ends = b == (ends % 2 == 0 ? '\r' : '\n') ? ends + 1 : 0;
        }
        return head.toString(StandardCharsets.ISO_8859_1);
    }

    private static int contentLength(String head) throws IOException {
        for (String line : head.split("\r\n"))
            if (line.regionMatches(true, 0, "content-length:", 0, 15))
                return Integer.parseInt(line.substring(15).trim());
        throw new IOException("the response has no Content-Length header: " + head);
    }
}
