package org.carrel.launch.engine;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.inside.FrameSocket;
import org.carrel.launch.inside.InsideFrame;
import org.carrel.launch.inside.InsideFrame.Type;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TLS port that `carrel inside` dials. Users' code can reach this port, so it does nothing except read a hello
/// frame and pass the connection to the session that the frame names.
final class InsideServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(InsideServer.class);
    private static final int BACKLOG = 1024;
    static final int MAX_UNAUTHENTICATED = 256;
    static final int MAX_UNAUTHENTICATED_PER_ADDRESS = 32;
    private static final int MAX_HELLO_BYTES = 512;
    private static final Duration HELLO_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration MIN_HELLO_TIMEOUT = Duration.ofSeconds(3);
    static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final ServerSocket listener = new ServerSocket();
    private final SSLSocketFactory tls;
    private final Function<SessionId, Optional<EngineSession>> sessions;
    /// When each connection that has not sent its hello yet was accepted, oldest first.
    private final LinkedHashMap<Socket, Long> unauthenticated = new LinkedHashMap<>();
    private final Loop acceptor = Loop.continuous("inside-accept", this::accept);

    InsideServer(InetSocketAddress address, SSLContext context, Function<SessionId, Optional<EngineSession>> sessions)
            throws IOException {
        this.tls = context.getSocketFactory();
        this.sessions = sessions;
        context.getServerSessionContext().setSessionCacheSize(MAX_UNAUTHENTICATED);
        try {
            listener.setReuseAddress(true);
            listener.bind(address, BACKLOG);
        } catch (IOException e) {
            listener.close();
            throw new IOException(
                    "could not listen on " + address.getHostString() + ":" + address.getPort() + " (inside.listen): "
                            + e.getMessage(),
                    e);
        }
        acceptor.start();
    }

    int port() {
        return listener.getLocalPort();
    }

    private void accept() throws IOException {
        Socket tcp = listener.accept();
        admit(tcp).ifPresent(excess -> {
            release(excess);
            FrameSocket.closeQuietly(excess);
        });
        if (!tcp.isClosed()) Threads.start("inside-connection", () -> serve(tcp));
    }

    /// Returns the connection to close if a limit is reached. An old connection gives way, so that one user's idle
    /// connections cannot lock out other sessions. A young one does not, or no handshake would finish in a burst.
    private synchronized Optional<Socket> admit(Socket tcp) {
        long now = System.nanoTime();
        unauthenticated.put(tcp, now);
        Map<InetAddress, List<Socket>> byAddress =
                unauthenticated.keySet().stream().collect(Collectors.groupingBy(Socket::getInetAddress));
        List<Socket> sameAddress = byAddress.getOrDefault(tcp.getInetAddress(), List.of());
        Socket oldest;
        if (sameAddress.size() > MAX_UNAUTHENTICATED_PER_ADDRESS) oldest = sameAddress.getFirst();
        else if (unauthenticated.size() > MAX_UNAUTHENTICATED) {
            // A few machines must not fill the port for all others, even if their connections are young.
            List<Socket> busiest = Collections.max(byAddress.values(), Comparator.comparingInt(List::size));
            if (busiest.size() > sameAddress.size()) return Optional.of(busiest.getLast());
            oldest = unauthenticated.firstEntry().getKey();
        } else return Optional.empty();
        return Optional.of(
                now - unauthenticated.getOrDefault(oldest, now) > MIN_HELLO_TIMEOUT.toNanos() ? oldest : tcp);
    }

    private synchronized void release(Socket tcp) {
        unauthenticated.remove(tcp);
    }

    private void serve(Socket tcp) {
        // A read timeout would not stop a client that sends one byte at a time.
        Thread deadline = Threads.start("inside-deadline", () -> {
            Thread.sleep(HELLO_TIMEOUT);
            FrameSocket.closeQuietly(tcp);
        });
        try {
            FrameSocket socket = new FrameSocket(tcp, (SSLSocket) tls.createSocket(tcp, null, true));
            InsideFrame hello = socket.read(MAX_HELLO_BYTES, Duration.ZERO);
            EngineSession session = authenticate(socket, hello);
            deadline.interrupt();
            release(tcp);
            if (hello.type() == Type.HELLO_CONTROL) session.serveControl(socket);
            else session.streams().offer(socket);
        } catch (IOException e) {
            log.debug("closed a connection from a session address={} cause={}", tcp.getInetAddress(), e.toString());
            FrameSocket.closeQuietly(tcp);
            deadline.interrupt();
            release(tcp);
        }
    }

    private EngineSession authenticate(FrameSocket socket, InsideFrame hello) throws IOException {
        boolean isHello = hello.type() == Type.HELLO_CONTROL || hello.type() == Type.HELLO_STREAM;
        if (!isHello || hello.number() != InsideFrame.VERSION || !SessionId.isWellFormed(hello.field(0)))
            throw new IOException("unsupported hello frame");
        Optional<EngineSession> session = sessions.apply(new SessionId(hello.field(0)));
        // After a hot restart, only the new process knows all sessions.
        if (listener.isClosed()) throw new IOException("the port is closed");
        if (session.isEmpty() || session.get().record().hasEnded()) {
            socket.write(InsideFrame.of(Type.DISOWNED));
            throw new IOException("the session is unknown or has ended");
        }
        if (!session.get().record().hasSecret(hello.field(1))) throw new IOException("incorrect secret");
        return session.get();
    }

    @Override
    public void close() {
        acceptor.stop();
        FrameSocket.closeQuietly(listener);
        // The port is free only after the blocked `accept` has returned.
        acceptor.close();
        synchronized (this) {
            unauthenticated.keySet().forEach(FrameSocket::closeQuietly);
        }
    }
}
