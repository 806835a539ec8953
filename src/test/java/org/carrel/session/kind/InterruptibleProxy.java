package org.carrel.session.kind;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Forwards a loopback port to a Unix socket, and can simulate outages. Each connection uses two virtual threads.
final class InterruptibleProxy implements AutoCloseable {
    private final Path target;
    private final ServerSocketChannel listener;
    private final Set<SocketChannel> open = ConcurrentHashMap.newKeySet();
    private volatile boolean disconnected;
    private volatile boolean dropping;

    InterruptibleProxy(Path target) throws IOException {
        this.target = target;
        this.listener = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        Thread.ofVirtual().start(this::accept);
    }

    int port() throws IOException {
        return ((InetSocketAddress) listener.getLocalAddress()).getPort();
    }

    /// Simulates a gateway crash by closing all connections, including new ones.
    void disconnect() throws IOException {
        disconnected = true;
        for (SocketChannel channel : open) channel.close();
    }

    void restore() {
        dropping = false;
        disconnected = false;
    }

    /// Simulates a network outage by discarding all data while the connections stay open.
    void dropTraffic() {
        dropping = true;
    }

    private void accept() {
        try {
            while (true) {
                SocketChannel client = listener.accept();
                if (disconnected) client.close();
                else join(client);
            }
        } catch (IOException closed) {
            // The listener is closed when the test ends.
        }
    }

    private void join(SocketChannel client) throws IOException {
        SocketChannel workload = SocketChannel.open(StandardProtocolFamily.UNIX);
        workload.connect(UnixDomainSocketAddress.of(target));
        open.add(client);
        open.add(workload);
        Thread.ofVirtual().start(() -> pump(client, workload));
        Thread.ofVirtual().start(() -> pump(workload, client));
    }

    private void pump(SocketChannel from, SocketChannel to) {
        ByteBuffer bytes = ByteBuffer.allocate(1 << 16);
        try (from;
                to) {
            while (from.read(bytes) >= 0) {
                bytes.flip();
                while (bytes.hasRemaining() && !dropping) to.write(bytes);
                bytes.clear();
            }
        } catch (IOException ended) {
            // Both channels have been closed.
        } finally {
            open.remove(from);
            open.remove(to);
        }
    }

    @Override
    public void close() throws IOException {
        disconnect();
        listener.close();
    }
}
