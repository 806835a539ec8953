package org.carrel.launch.engine;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.launch.inside.FrameSocket;
import org.carrel.launch.inside.InsideFrame;
import org.carrel.launch.inside.InsideFrame.Type;
import org.carrel.launch.inside.StreamRelay;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Unix socket through which this node reaches one session. Each connection becomes a stream to the app, so the
/// gateway and the probes treat the session like a local one.
final class ForwardingSocket {
    private static final Logger log = LoggerFactory.getLogger(ForwardingSocket.class);
    private static final int BACKLOG = 1024;
    /// How long a connection waits for a session that is redialing.
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(10);

    private final Path path;
    private final StreamPool pool;
    private final int maxStreams;
    private final Runnable onStreamEnded;
    private final Set<Thread> relays = ConcurrentHashMap.newKeySet();
    private Optional<Loop> acceptor = Optional.empty();
    private @Nullable ServerSocketChannel listener;
    private boolean isClosed;

    ForwardingSocket(Path path, StreamPool pool, int maxStreams, Runnable onStreamEnded) {
        this.onStreamEnded = onStreamEnded;
        this.path = path;
        this.pool = pool;
        this.maxStreams = maxStreams;
    }

    /// Creates the socket, unless it exists already or has been closed.
    synchronized void listen() throws IOException {
        if (listener != null || isClosed) return;
        Files.createDirectories(path.resolveSibling(""));
        Files.deleteIfExists(path);
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            listener = channel.bind(UnixDomainSocketAddress.of(path), BACKLOG);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        acceptor = Optional.of(
                Loop.continuous("inside-socket", () -> accept(channel)).start());
    }

    int openStreams() {
        return relays.size();
    }

    /// Leaves the open streams running, so that they survive a hot restart.
    synchronized void stopListening() {
        isClosed = true;
        acceptor.ifPresent(Loop::stop);
        if (listener != null) FrameSocket.closeQuietly(listener);
    }

    /// Deletes the socket and ends its streams.
    void delete() throws IOException {
        stopListening();
        closeStreams();
        Files.deleteIfExists(path);
        Files.deleteIfExists(path.resolveSibling(""));
    }

    void closeStreams() {
        relays.forEach(Thread::interrupt);
    }

    private void accept(ServerSocketChannel channel) throws IOException {
        SocketChannel local = channel.accept();
        if (relays.size() >= maxStreams) {
            local.close();
            return;
        }
        Thread relay = Threads.unstarted("inside-stream", () -> serve(local));
        relays.add(relay);
        relay.start();
    }

    private void serve(SocketChannel local) throws InterruptedException {
        long deadline = System.nanoTime() + CONNECT_TIMEOUT.toNanos();
        try (local) {
            while (true) if (tryRelay(local, pool.take(deadline))) return;
        } catch (IOException e) {
            log.debug("could not relay a connection socket={} cause={}", path, e.toString());
        } finally {
            relays.remove(Thread.currentThread());
            onStreamEnded.run();
        }
    }

    /// Returns false if the idle connection had already failed. No data has been consumed in that case.
    private boolean tryRelay(SocketChannel local, FrameSocket remote) throws IOException, InterruptedException {
        InsideFrame answer;
        try {
            remote.write(InsideFrame.of(Type.OPEN));
            answer = remote.read(InsideFrame.MAX_CHUNK_BYTES, OPEN_TIMEOUT);
        } catch (IOException _) {
            remote.close();
            if (Thread.interrupted()) throw new InterruptedException();
            return false;
        }
        try {
            if (answer.type() == Type.REPLY) StreamRelay.run(local, remote);
        } catch (IOException | InterruptedException e) {
            remote.close();
            throw e;
        }
        pool.recycle(remote);
        return true;
    }
}
