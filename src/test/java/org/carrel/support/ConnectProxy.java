package org.carrel.support;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// A minimal HTTP proxy that tunnels `CONNECT` requests (RFC 9110, 9.3.6) and rejects all other requests.
public final class ConnectProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<String> heads = new CopyOnWriteArrayList<>();

    public ConnectProxy() throws IOException {
        Thread.ofVirtual().start(() -> {
            while (!listener.isClosed()) {
                try {
                    Socket client = listener.accept();
                    Thread.ofVirtual().start(() -> serve(client));
                } catch (IOException closed) {
                    return;
                }
            }
        });
    }

    public String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    /// Returns the request line and headers of each request received.
    public List<String> heads() {
        return heads;
    }

    private void serve(Socket client) {
        try (client) {
            StringBuilder head = new StringBuilder();
            while (head.indexOf("\r\n\r\n") < 0)
                head.append((char) client.getInputStream().read());
            heads.add(head.toString());
            String[] parts = head.toString().split(" ", 3);
            boolean connect = parts[0].equals("CONNECT");
            client.getOutputStream()
                    .write((connect ? "HTTP/1.1 200 Go on\r\n\r\n" : "HTTP/1.1 403 No\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            if (!connect) return;
            int colon = parts[1].lastIndexOf(':');
            // Not every resolver knows that these names are loopback addresses.
            String host = parts[1].substring(0, colon).replaceFirst(".*\\.localhost$", "localhost");
            try (Socket server = new Socket(host, Integer.parseInt(parts[1].substring(colon + 1)))) {
                Thread there = Thread.ofVirtual().start(() -> copy(client, server));
                copy(server, client);
                there.join();
            }
        } catch (IOException | InterruptedException gone) {
            // The tunnel has ended, so there is nothing left to do.
        }
    }

    private static void copy(Socket from, Socket to) {
        try {
            InputStream in = from.getInputStream();
            in.transferTo(to.getOutputStream());
            to.shutdownOutput();
        } catch (IOException broken) {
            try {
                from.close();
                to.close();
            } catch (IOException closed) {
                // The sockets are already closed.
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
