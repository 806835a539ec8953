package org.carrel.feature.fronts.tunnel;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.carrel.base.Threads;

/// Listens on a local port and forwards each connection over a separate WebSocket. Each direction is copied by one
/// thread with blocking I/O, so a slow receiver applies backpressure to the sender.
public final class Tunnel implements AutoCloseable {
    public static final int MAX_CONNECTIONS = 500;
    private static final int BACKLOG = 128;
    private static final int BUFFER_SIZE = 32 * 1024;
    /// After the server's data has ended, the tunnel waits this long for the client to close the connection.
    private static final Duration LINGER = Duration.ofSeconds(10);

    private final ServerSocket listener;
    private final RemoteFront remote;
    private final Consumer<String> onRefusal;
    private final Semaphore permits = new Semaphore(MAX_CONNECTIONS);
    private final Set<Socket> clients = ConcurrentHashMap.newKeySet();

    /// Binds the local port.
    /// @param onRefusal receives the reason whenever a connection cannot be forwarded
    /// @throws IOException if the port is in use
    public Tunnel(InetSocketAddress listenAddress, RemoteFront remote, Consumer<String> onRefusal) throws IOException {
        this.remote = remote;
        this.onRefusal = onRefusal;
        this.listener = new ServerSocket();
        try {
            listener.setReuseAddress(true);
            listener.bind(listenAddress, BACKLOG);
        } catch (IOException taken) {
            listener.close();
            throw new IOException("Could not listen on " + listenAddress + ": " + taken.getMessage(), taken);
        }
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listener.getLocalSocketAddress();
    }

    /// Accepts connections until the tunnel is closed.
    public void run() throws IOException {
        while (!listener.isClosed()) {
            Socket client;
            try {
                client = listener.accept();
            } catch (IOException broken) {
                if (listener.isClosed()) return;
                throw broken;
            }
            clients.add(client);
            Thread.ofVirtual().name("tunnel").start(() -> serve(client));
        }
    }

    private void serve(Socket client) {
        boolean acquired = permits.tryAcquire();
        try (client) {
            client.setTcpNoDelay(true);
            client.setKeepAlive(true);
            if (acquired) forward(client);
            else refuse(client, true, "the tunnel has reached its limit of " + MAX_CONNECTIONS + " connections");
        } catch (IOException gone) {
            // One end closed during the transfer. Closing the sockets notifies the other end.
        } finally {
            if (acquired) permits.release();
            clients.remove(client);
        }
    }

    private void forward(Socket client) throws IOException {
        WebSocketStream webSocket;
        try {
            webSocket = remote.open();
        } catch (TunnelRefusedException refused) {
            refuse(client, refused.status() != 401 && refused.status() != 403, refused.reason());
            return;
        } catch (IOException unreached) {
            refuse(client, true, "could not connect to " + remote.gateway().text() + ": " + unreached.getMessage());
            return;
        }
        try (webSocket) {
            relay(client, webSocket);
        }
    }

    private void refuse(Socket client, boolean authorized, String reason) throws IOException {
        onRefusal.accept(reason);
        QapRefusal.send(client, authorized);
    }

    private static void relay(Socket client, WebSocketStream webSocket) throws IOException {
        Thread sender = Thread.ofVirtual().name("tunnel-there").start(() -> send(client, webSocket));
        OutputStream out = client.getOutputStream();
        byte[] buffer = new byte[BUFFER_SIZE];
        for (int count = webSocket.read(buffer); count >= 0; count = webSocket.read(buffer))
            out.write(buffer, 0, count);
        client.shutdownOutput();
        Threads.join(sender, LINGER);
    }

    private static void send(Socket client, WebSocketStream webSocket) {
        try {
            InputStream in = client.getInputStream();
            while (webSocket.sendFrom(in)) {}
            webSocket.sendClose();
        } catch (IOException broken) {
            try {
                webSocket.close(); // This unblocks the thread that is reading from the WebSocket.
            } catch (IOException closed) {
                // The WebSocket is already closed.
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket client : clients) client.close();
    }
}
