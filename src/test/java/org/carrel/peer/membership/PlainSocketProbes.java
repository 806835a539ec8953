package org.carrel.peer.membership;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.carrel.api.ClaimInfo;
import org.carrel.base.json.Json;
import org.carrel.cluster.Probes;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.membership.MembershipClaim;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces the peer server in tests that cover only membership. Two nodes exchange one claim each, as a line of JSON
/// over a plain socket.
final class PlainSocketProbes implements Probes, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PlainSocketProbes.class);
    private static final int TIMEOUT_MILLIS = 3_000;
    private static final int MAX_CONNECTIONS = 64;

    private final InetAddress address;
    private final int port;
    private volatile Optional<ServerSocket> server = Optional.empty();
    private volatile boolean closed;
    private final Semaphore permits = new Semaphore(MAX_CONNECTIONS);
    private volatile Responder answerer = asker -> {
        throw new IllegalStateException("not open yet");
    };

    /// Starts listening in the background and returns immediately. Binding is retried while the address is in use.
    public static PlainSocketProbes listen(InetAddress address, int port) {
        return new PlainSocketProbes(address, port);
    }

    private PlainSocketProbes(InetAddress address, int port) {
        this.address = address;
        this.port = port;
        Thread.ofVirtual().name("probes").start(this::serve);
    }

    public void setAnswerer(Responder newAnswerer) {
        answerer = newAnswerer;
    }

    private void serve() {
        boolean warned = false;
        while (!closed) {
            try (ServerSocket listening = new ServerSocket(port, 50, address)) {
                server = Optional.of(listening);
                while (!closed) accept(listening);
            } catch (IOException taken) {
                if (!warned && !closed)
                    log.warn(
                            "no questions of other nodes can be answered yet address={}:{} cause=\"{}\"",
                            address.getHostAddress(),
                            port,
                            taken.getMessage());
                warned = true;
                pause();
            }
        }
    }

    private void accept(ServerSocket listening) throws IOException {
        Socket socket = listening.accept();
        if (permits.tryAcquire()) Thread.ofVirtual().name("probe answer").start(() -> answer(socket));
        else socket.close();
    }

    private void pause() {
        try {
            if (!closed) TimeUnit.SECONDS.sleep(1);
        } catch (InterruptedException e) {
            closed = true;
        }
    }

    private void answer(Socket socket) {
        long deadline = deadline();
        try (socket) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            write(socket, answerer.answer(read(socket, deadline)));
        } catch (IOException | RuntimeException stranger) {
            log.debug("probe refused from={} cause={}", socket.getRemoteSocketAddress(), stranger.toString());
        } finally {
            permits.release();
        }
    }

    @Override
    public MembershipClaim ask(Candidate peer, MembershipClaim mine) throws IOException {
        long deadline = deadline();
        try (Socket socket = new Socket()) {
            InetSocketAddress address = new InetSocketAddress(peer.host(), peer.port());
            if (address.isUnresolved()) throw new IOException("no address is known of " + peer.host());
            socket.connect(address, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            write(socket, mine);
            return read(socket, deadline);
        } catch (IllegalArgumentException nonsense) {
            throw new IOException("no claim: " + nonsense.getMessage(), nonsense);
        }
    }

    private static void write(Socket socket, MembershipClaim claim) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        line.write(Json.bytes(ClaimInfo.of(claim)));
        line.write('\n');
        socket.getOutputStream().write(line.toByteArray());
        socket.getOutputStream().flush();
    }

    private static MembershipClaim read(Socket socket, long deadline) throws IOException {
        InputStream in = socket.getInputStream();
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        byte[] some = new byte[8192];
        while (line.size() <= ClaimInfo.MAX_BYTES) {
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0) throw new SocketTimeoutException("no whole claim in " + TIMEOUT_MILLIS + " ms");
            socket.setSoTimeout((int) left);
            int count = in.read(some);
            if (count < 0) throw new IOException("the connection ended within a claim");
            line.write(some, 0, count);
            if (some[count - 1] == '\n')
                return Json.readResponse(line.toByteArray(), ClaimInfo.class).claim();
        }
        throw new IOException("a claim longer than " + ClaimInfo.MAX_BYTES + " bytes");
    }

    private static long deadline() {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    }

    @Override
    public void close() {
        closed = true;
        try {
            if (server.isPresent()) server.get().close();
        } catch (IOException e) {
            log.debug("probes not closed cause={}", e.toString());
        }
    }
}
