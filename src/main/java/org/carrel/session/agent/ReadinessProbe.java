package org.carrel.session.agent;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.http.Header;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.access.SocketOwner;
import org.carrel.session.kind.KindDriver;

/// Checks whether a workload responds. The probe either sends one HTTP/1.1 request and reads the status line, or waits
/// for the server's greeting, and then disconnects. The methods block. Interrupting the thread closes the connection
/// and aborts the probe.
final class ReadinessProbe {
    private static final int MAX_STATUS_LINE_BYTES = 512;
    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] ([1-5][0-9][0-9])( .*)?");

    private ReadinessProbe() {}

    /// Sends one request and returns the HTTP status code.
    /// @param path a path that starts with `/`; it must come from a kind's launch plan and never from a user's
    ///     request
    /// @param headers the headers to send
    /// @throws IOException if nothing is listening, the socket belongs to another user, the connection is closed,
    ///     or the response is not HTTP
    static int requestStatus(String method, Endpoint endpoint, String path, List<Header> headers) throws IOException {
        try (SocketChannel channel = connect(endpoint)) {
            ByteBuffer request = ByteBuffer.wrap(request(method, path, headers).getBytes(StandardCharsets.ISO_8859_1));
            while (request.hasRemaining()) channel.write(request);
            String line = statusLine(channel);
            Matcher matcher = STATUS_LINE.matcher(line);
            if (!matcher.matches()) throw new IOException("the response is not HTTP");
            return Integer.parseInt(matcher.group(1));
        }
    }

    /// Returns the greeting that the server sends when a client connects.
    /// @param bytes the number of bytes to read
    /// @throws IOException if nothing is listening, the socket belongs to another user, or the connection is closed
    static String readGreeting(Endpoint endpoint, int bytes) throws IOException {
        try (SocketChannel channel = connect(endpoint)) {
            ByteBuffer received = ByteBuffer.allocate(bytes);
            while (received.hasRemaining())
                if (channel.read(received) < 0)
                    throw new IOException("the app closed the connection before sending its greeting message");
            return new String(received.array(), StandardCharsets.ISO_8859_1);
        }
    }

    private static SocketChannel connect(Endpoint endpoint) throws IOException {
        SocketChannel channel = SocketChannel.open(
                switch (endpoint) {
                    case Endpoint.Unix(var socket) -> UnixDomainSocketAddress.of(socket);
                    case Endpoint.Tcp(var port) -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
                });
        try {
            // The injected headers authenticate the session's owner, so they must not be sent to another user's socket.
            SocketOwner.check(endpoint, channel);
            return channel;
        } catch (IOException | RuntimeException failure) {
            channel.close();
            throw failure;
        }
    }

    private static String request(String method, String path, List<Header> headers) {
        StringBuilder text = new StringBuilder(256);
        text.append(method).append(' ').append(path).append(" HTTP/1.1\r\n");
        text.append("Host: localhost\r\nAccept: */*\r\nConnection: close\r\n");
        text.append("User-Agent: ").append(KindDriver.USER_AGENT).append("\r\n");
        if (!method.equals("GET")) text.append("Content-Length: 0\r\n");
        for (Header header : headers)
            text.append(header.name()).append(": ").append(header.value()).append("\r\n");
        return text.append("\r\n").toString();
    }

    private static String statusLine(SocketChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_STATUS_LINE_BYTES);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes) < 0) throw new IOException("the app closed the connection before responding");
            int end = indexOfCr(bytes);
            if (end >= 0) return new String(bytes.array(), 0, end, StandardCharsets.ISO_8859_1);
        }
        throw new IOException("the response is not HTTP");
    }

    private static int indexOfCr(ByteBuffer bytes) {
        for (int i = 0; i < bytes.position(); i++) if (bytes.get(i) == '\r') return i;
        return -1;
    }
}
