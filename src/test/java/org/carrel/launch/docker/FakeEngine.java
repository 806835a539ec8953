package org.carrel.launch.docker;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A fake Docker engine that returns a preset response to every request. Tests use it for responses that a real engine
/// cannot be made to produce.
final class FakeEngine implements AutoCloseable {
    static final String MISSING = "404 Not Found\r\n\r\n";

    private final List<SocketChannel> connections = new ArrayList<>();
    private Optional<String> answer = Optional.of(MISSING);

    DockerApi api() {
        return new DockerApi(this::connect);
    }

    /// Sets the status, headers and body of all subsequent responses, with one character per byte.
    void respondWith(String next) {
        answer = Optional.of(next);
    }

    /// Makes all subsequent connections fail.
    void refuseConnections() {
        answer = Optional.empty();
    }

    /// Writes the response before the request is sent. The request is small enough to stay unread in the socket
    /// buffer.
    private SocketChannel connect() throws IOException {
        if (answer.isEmpty()) throw new IOException("Connection refused");
        try (ServerSocketChannel port =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            SocketChannel asker = SocketChannel.open(port.getLocalAddress());
            SocketChannel there = port.accept();
            connections.add(there);
            there.write(StandardCharsets.ISO_8859_1.encode("HTTP/1.1 " + answer.get()));
            there.shutdownOutput();
            return asker;
        }
    }

    @Override
    public void close() throws IOException {
        for (SocketChannel connection : connections) connection.close();
    }
}
