package org.carrel.tools.hello;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/// The built-in test app, a small web server that does not need R. The app shows the user's name and where the app
/// runs, and echoes WebSocket messages. It also keeps a counter in memory, so a reset counter reveals that the process
/// was replaced.
///
/// Like every session, the app runs as a separate process. It accepts up to `MAX_CONNECTIONS` connections and serves
/// each on a virtual thread.
public final class Hello {
    static final int MAX_CONNECTIONS = 256;

    private final ServerSocketChannel listener;
    private final AtomicLong counter = new AtomicLong();
    private final Semaphore connectionPermits = new Semaphore(MAX_CONNECTIONS);

    private Hello(ServerSocketChannel listener) {
        this.listener = listener;
    }

    public static void main(String[] args) throws IOException {
        System.exit(run(args));
    }

    /// @param args `--socket PATH` or `--port PORT`
    /// @return exit status
    static int run(String[] args) throws IOException {
        if (args.length != 2 || !(args[0].equals("--socket") || args[0].equals("--port"))) {
            System.err.println("usage: carrel hello --socket PATH | --port PORT");
            return 2;
        }
        Hello hello = args[0].equals("--socket") ? onSocket(Path.of(args[1])) : onPort(Integer.parseInt(args[1]));
        System.out.println("hello is listening on " + args[1]);
        hello.serve();
        return 0;
    }

    static Hello onSocket(Path socket) throws IOException {
        Files.deleteIfExists(socket);
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listener.bind(UnixDomainSocketAddress.of(socket));
        return new Hello(listener);
    }

    static Hello onPort(int port) throws IOException {
        ServerSocketChannel listener = ServerSocketChannel.open();
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return new Hello(listener);
    }

    int port() throws IOException {
        return listener.getLocalAddress() instanceof InetSocketAddress tcp ? tcp.getPort() : 0;
    }

    void serve() throws IOException {
        try (listener) {
            while (true) {
                connectionPermits.acquireUninterruptibly();
                SocketChannel client = listener.accept();
                Thread.ofVirtual().start(() -> {
                    try (client) {
                        new HelloConnection(client, counter, page()).run();
                    } catch (IOException gone) {
                        // The browser has disconnected, so no error response can be sent.
                    } finally {
                        connectionPermits.release();
                    }
                });
            }
        } catch (ClosedChannelException closed) {
            // The server was stopped by close().
        }
    }

    void close() throws IOException {
        listener.close();
    }

    private static byte[] page() throws IOException {
        try (InputStream in = Hello.class.getResourceAsStream("/tools/hello/index.html")) {
            if (in == null) throw new IOException("tools/hello/index.html is missing from the Carrel installation");
            return in.readAllBytes();
        }
    }
}
