package org.carrel.e2e;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;

/// Forwards a loopback port to the same port in a network namespace, so that browsers can reach it without changes to
/// the host's network. This works because a socket belongs to the namespace of the thread that created it (setns(2)).
public final class NamespacePortForwarder implements AutoCloseable {
    private static final int BACKLOG = 1024;
    private static final int O_CLOEXEC = 0x80000;

    private final ServerSocket outside;
    private final AtomicLong downloadedBytes = new AtomicLong();

    public NamespacePortForwarder(Path namespace, int port) throws IOException {
        outside = new ServerSocket(port, BACKLOG, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().start(() -> {
            enter(namespace);
            while (!outside.isClosed())
                try {
                    forward(outside.accept());
                } catch (IOException _) {
                    // Either nothing is listening in the namespace, or the forwarder has been closed.
                }
        });
    }

    /// Opens a loopback port inside the namespace.
    public static ServerSocket listenIn(Path namespace, int port) throws Exception {
        var opening = new FutureTask<>(() -> {
            enter(namespace);
            return new ServerSocket(port, BACKLOG, InetAddress.getLoopbackAddress());
        });
        Thread.ofPlatform().start(opening);
        return opening.get();
    }

    /// Returns the number of bytes that all clients have received.
    public long downloadedBytes() {
        return downloadedBytes.get();
    }

    private void forward(Socket client) throws IOException {
        try {
            Socket inside = new Socket(client.getLocalAddress(), client.getLocalPort());
            // Use platform threads. A carrier thread created here would run unrelated virtual threads inside the
            // namespace.
            Thread.ofPlatform().daemon().start(() -> copy(client, inside, _ -> {}));
            Thread.ofPlatform().daemon().start(() -> copy(inside, client, downloadedBytes::addAndGet));
        } catch (IOException refused) {
            client.close();
        }
    }

    private static void copy(Socket from, Socket to, IntConsumer counter) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[16 * 1024];
            for (int read; (read = from.getInputStream().read(buffer)) >= 0; ) {
                counter.accept(read);
                to.getOutputStream().write(buffer, 0, read);
            }
        } catch (IOException _) {
            // Both ends see that the connection is closed.
        }
    }

    private static void enter(Path namespace) {
        try (Arena arena = Arena.ofConfined()) {
            int file =
                    (int) libc("open", ADDRESS, JAVA_INT).invoke(arena.allocateFrom(namespace.toString()), O_CLOEXEC);
            if ((int) libc("setns", JAVA_INT, JAVA_INT).invoke(file, 0) != 0) throw new IOException("refused");
            libc("close", JAVA_INT).invoke(file);
        } catch (Throwable failed) {
            throw new IllegalStateException("not in " + namespace, failed);
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle libc(String name, MemoryLayout... arguments) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, arguments));
    }

    @Override
    public void close() throws IOException {
        outside.close();
    }
}
