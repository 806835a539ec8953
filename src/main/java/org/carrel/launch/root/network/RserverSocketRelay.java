package org.carrel.launch.root.network;

import java.io.Closeable;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import jdk.net.ExtendedSocketOptions;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.launch.AttachedServer;
import org.carrel.launch.root.host.NativeCalls;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets the unprivileged part of Carrel connect to RStudio Server's socket. With the `www-socket` option, RStudio
/// Server creates a socket that only root may open (`ServerInit.cpp`). The relay forwards bytes without inspecting
/// them, and accepts no other clients.
///
/// The server's socket may be in a world-writable directory, where any user could replace it with a link. The relay
/// therefore connects only to the configured path, and only if root owns the socket there.
///
/// The relay's own socket is next to the sessions' sockets. Sessions store its path, so the path stays the same when
/// Carrel restarts. During a hot restart, the new process takes over the path. If the new process fails, the old
/// process takes the path back.
public final class RserverSocketRelay implements Closeable {
    private static final Logger log = LoggerFactory.getLogger(RserverSocketRelay.class);

    /// The maximum number of relayed connections. Each open RStudio page uses one or two connections, and each
    /// RStudio terminal uses one more.
    static final int MAX_CONNECTIONS = 1024;

    private static final int BUFFER_BYTES = 16 * 1024;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    /// How long to wait for the rest of a response after the client has finished sending.
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(60);

    private final String server;
    private final Path socket;
    private final FileOwner gateway;
    private final Semaphore permits = new Semaphore(MAX_CONNECTIONS);
    private final Loop watch = Loop.every("rserver-gate-watch", CHECK_INTERVAL, this::recreateIfLost);
    private volatile ServerSocketChannel listener;
    private volatile Object file;

    private RserverSocketRelay(String server, Path socket, FileOwner gateway) throws IOException {
        this.server = server;
        this.socket = socket;
        this.gateway = gateway;
        this.listener = bind();
        this.file = fileKey();
    }

    /// Returns the path of the relay socket for a server.
    public static Path socketPath(Path run, String server) {
        return run.resolve(String.format("rserver-%08x.sock", server.hashCode()));
    }

    /// @param run the directory for the relay socket, which only root can write to
    /// @param server the path of the server's socket, which does not have to exist yet
    /// @param gateway the only user that may connect
    public static RserverSocketRelay listen(Path run, String server, FileOwner gateway) throws IOException {
        RserverSocketRelay relay = new RserverSocketRelay(server, socketPath(run, server), gateway);
        relay.accept(relay.listener);
        relay.watch.startAfter(Trigger.after(CHECK_INTERVAL));
        return relay;
    }

    /// Binds a new socket and moves it into place atomically, so that the path always exists.
    private ServerSocketChannel bind() throws IOException {
        Path fresh = socket.resolveSibling(
                socket.getFileName() + "." + ProcessHandle.current().pid());
        Files.deleteIfExists(fresh);
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.bind(UnixDomainSocketAddress.of(fresh));
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-------"));
            gateway.chown(fresh);
            Files.move(fresh, socket, StandardCopyOption.ATOMIC_MOVE);
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private Object fileKey() {
        try {
            return Files.getAttribute(socket, "unix:ino", LinkOption.NOFOLLOW_LINKS);
        } catch (IOException gone) {
            return "";
        }
    }

    private void recreateIfLost() throws IOException {
        if (fileKey().equals(file) || hasListener()) return;
        ServerSocketChannel before = listener;
        listener = bind();
        file = fileKey();
        accept(listener);
        before.close();
        log.info("recreated the socket that relays connections to RStudio Server server={}", server);
    }

    private boolean hasListener() {
        try (SocketChannel _ = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return true;
        } catch (IOException nobody) {
            return false;
        }
    }

    private void accept(ServerSocketChannel from) throws IOException {
        UserPrincipal allowed = Files.getOwner(socket, LinkOption.NOFOLLOW_LINKS);
        Loop.Round round = () -> {
            try {
                admit(from.accept(), allowed);
                return Trigger.NOW;
            } catch (ClosedChannelException closed) {
                return Trigger.END;
            }
        };
        Loop.of("rserver-gate", CHECK_INTERVAL, round).start();
    }

    private void admit(SocketChannel client, UserPrincipal allowed) throws IOException {
        if (!permits.tryAcquire()) {
            log.warn(
                    "refused a connection to RStudio Server because"
                            + " Carrel's connection limit was reached connections={}",
                    MAX_CONNECTIONS);
            client.close();
            return;
        }
        Thread.ofVirtual().name("rserver-gate").start(() -> {
            try {
                relay(client, allowed);
            } finally {
                permits.release();
            }
        });
    }

    private void relay(SocketChannel client, UserPrincipal allowed) {
        try (client) {
            if (!client.getOption(ExtendedSocketOptions.SO_PEERCRED).user().equals(allowed)) return;
            Optional<SocketChannel> reached = connectUpstream(client);
            if (reached.isEmpty()) return;
            try (SocketChannel upstream = reached.get()) {
                Thread response = Thread.ofVirtual().start(() -> {
                    copy(upstream, client);
                    close(upstream); // The server has finished, so it would not answer further requests.
                });
                copy(client, upstream);
                response.join(DRAIN_TIMEOUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            log.debug("the connection to RStudio Server failed reason={}", e.toString());
        }
    }

    /// Connects to RStudio Server. If that fails, sends the client a 503 response with the reason, so that the
    /// agent can report the reason.
    private Optional<SocketChannel> connectUpstream(SocketChannel client) throws IOException {
        try {
            return Optional.of(open(server));
        } catch (IOException e) {
            String reason =
                    e instanceof NoSuchFileException ? "the socket does not exist" : String.valueOf(e.getMessage());
            byte[] body = (AttachedServer.SERVER_UNREACHABLE_PREFIX + server + " (" + reason + ")\n")
                    .getBytes(StandardCharsets.UTF_8);
            ByteBuffer response = ByteBuffer.allocate(body.length + 256);
            response.put(
                    ("HTTP/1.1 503 Service Unavailable\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: "
                                    + body.length + "\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            response.put(body).flip();
            // Read the request first, because closing a socket with unread data would discard the response.
            client.read(ByteBuffer.allocate(BUFFER_BYTES));
            while (response.hasRemaining()) client.write(response);
            return Optional.empty();
        }
    }

    /// Checks that root owns RStudio Server's socket, and connects to the socket. Both steps use the same file
    /// descriptor, so that nobody can swap the file in between.
    private static SocketChannel open(String server) throws IOException {
        int pinned = NativeCalls.pin(server);
        try {
            Path held = Path.of("/proc/self/fd/" + pinned);
            if ((int) Files.getAttribute(held, "unix:uid") != 0)
                throw new IOException(
                        "the socket is not owned by root, so it cannot be the socket of the system's RStudio Server");
            return SocketChannel.open(UnixDomainSocketAddress.of(held));
        } finally {
            NativeCalls.unpin(pinned);
        }
    }

    private static void copy(SocketChannel from, SocketChannel to) {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try {
            while (from.read(buffer) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) to.write(buffer);
                buffer.clear();
            }
            to.shutdownOutput();
        } catch (IOException broken) {
            close(from);
            close(to);
        }
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            log.debug("could not close a connection reason={}", e.toString());
        }
    }

    @Override
    public void close() throws IOException {
        watch.stop();
        listener.close();
        if (fileKey().equals(file)) Files.deleteIfExists(socket);
    }
}
