package org.carrel.session.kind;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.access.SocketOwner;

/// A minimal HTTP/1.0 client for the drivers' own small requests to sessions. It is not used for users' traffic. Each
/// response ends with its connection, which keeps parsing simple.
final class SocketHttp {
    static final int MAX_RESPONSE_BYTES = 1024 * 1024;
    private static final String LOCATION = "Location:";

    private SocketHttp() {}

    /// @param location the value of the `Location` header, or an empty string
    record Reply(int status, String location, String body) {}

    /// @param header a complete header line, without the line break
    /// @param timeout the timeout for the whole exchange
    static Reply get(Endpoint endpoint, String path, String header, Duration timeout) throws IOException {
        return send(endpoint, "GET", path, List.of(header), "", timeout);
    }

    /// @param headers complete header lines, without line breaks
    static Reply send(
            Endpoint endpoint, String method, String path, List<String> headers, String body, Duration timeout)
            throws IOException {
        String request = method + " " + path + " HTTP/1.0\r\nHost: localhost\r\n" + String.join("\r\n", headers)
                + (method.equals("GET") ? "" : "\r\nContent-Length: " + body.length()) + "\r\n\r\n" + body;
        String response = new String(exchange(endpoint, request, timeout), StandardCharsets.UTF_8);
        int end = response.indexOf("\r\n\r\n");
        String[] first = response.lines().findFirst().orElse("").split(" ");
        if (end < 0 || first.length < 2 || !first[0].startsWith("HTTP/1.") || !first[1].matches("[1-5][0-9][0-9]"))
            throw new IOException("no valid HTTP response from " + endpoint);
        String location = response.substring(0, end)
                .lines()
                .filter(line -> line.regionMatches(true, 0, LOCATION, 0, LOCATION.length()))
                .map(line -> line.substring(LOCATION.length()).strip())
                .findFirst()
                .orElse("");
        return new Reply(Integer.parseInt(first[1]), location, response.substring(end + 4));
    }

    private static byte[] exchange(Endpoint endpoint, String request, Duration timeout) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        SocketAddress address = switch (endpoint) {
            case Endpoint.Unix unix -> UnixDomainSocketAddress.of(unix.path());
            case Endpoint.Tcp tcp -> new InetSocketAddress(InetAddress.getLoopbackAddress(), tcp.port());
        };
        try (SocketChannel channel = SocketChannel.open(address);
                Selector selector = Selector.open()) {
            SocketOwner.check(endpoint, channel);
            channel.configureBlocking(false);
            SelectionKey key = channel.register(selector, SelectionKey.OP_WRITE);
            ByteBuffer out = ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII));
            while (out.hasRemaining()) if (channel.write(out) == 0) await(selector, deadline);
            key.interestOps(SelectionKey.OP_READ);
            ByteArrayOutputStream response = new ByteArrayOutputStream();
            ByteBuffer in = ByteBuffer.allocate(16 * 1024);
            while (true) {
                in.clear();
                int read = channel.read(in);
                if (read < 0) return response.toByteArray();
                if (read == 0) await(selector, deadline);
                response.write(in.array(), 0, read);
                if (response.size() > MAX_RESPONSE_BYTES)
                    throw new IOException("the response is larger than " + MAX_RESPONSE_BYTES + " bytes");
            }
        }
    }

    private static void await(Selector selector, long deadline) throws IOException {
        long left = (deadline - System.nanoTime()) / 1_000_000;
        if (left <= 0) throw new SocketTimeoutException("timed out waiting for a response");
        selector.select(left);
        selector.selectedKeys().clear();
    }
}
