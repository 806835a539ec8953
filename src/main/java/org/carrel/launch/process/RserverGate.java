package org.carrel.launch.process;

import java.io.Closeable;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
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
import org.carrel.launch.Launcher;
import org.carrel.launch.process.SessionDirectory.FileOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The way to an `rserver` whose socket only root may open, as `www-socket` makes it (`ServerInit.cpp`): a socket
/// of our own beside those of the sessions, and what comes there is carried on, byte by byte, without a look at it.
///
/// Only the unprivileged part of Carrel may connect, and it leads nowhere but to the one socket that root has named,
/// as long as that is root's: it may lie in a directory where everybody writes, and a link put there would lead root
/// elsewhere.
///
/// Its path stays the same over restarts, since sessions remember it. While one program takes the place of another the
/// newer one has the path; when that gives up, the older one takes it back.
final class RserverGate implements Closeable {
    private static final Logger log = LoggerFactory.getLogger(RserverGate.class);

    /// each page holds one or two, each terminal another
    static final int MOST_CONNECTIONS = 1024;

    private static final int BUFFER_BYTES = 16 * 1024;
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);
    /// for the rest of an answer whose asker says no more
    private static final Duration REST = Duration.ofSeconds(60);

    private final String server;
    private final Path socket;
    private final FileOwner gateway;
    private final Semaphore room = new Semaphore(MOST_CONNECTIONS);
    private final Thread watch;
    private volatile ServerSocketChannel listener;
    private volatile Object file;

    private RserverGate(String server, Path socket, FileOwner gateway) throws IOException {
        this.server = server;
        this.socket = socket;
        this.gateway = gateway;
        this.listener = bound();
        this.file = fileKey();
        this.watch = Thread.ofVirtual().name("rserver-gate-watch").unstarted(this::watch);
    }

    /// Where the gate to this server is.
    static Path at(Path run, String server) {
        return run.resolve(String.format("rserver-%08x.sock", server.hashCode()));
    }

    /// @param run     where only root writes
    /// @param server  the path of its socket; it needn't be there yet
    /// @param gateway who may connect, and nobody else
    static RserverGate listen(Path run, String server, FileOwner gateway) throws IOException {
        RserverGate gate = new RserverGate(server, at(run, server), gateway);
        gate.accept(gate.listener);
        gate.watch.start();
        return gate;
    }

    /// In one step, so that nobody ever finds nothing there.
    private ServerSocketChannel bound() throws IOException {
        Path fresh = socket.resolveSibling(
                socket.getFileName() + "." + ProcessHandle.current().pid());
        Files.deleteIfExists(fresh);
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.bind(UnixDomainSocketAddress.of(fresh));
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-------"));
            gateway.take(fresh);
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

    private void watch() {
        try {
            while (listener.isOpen()) {
                Thread.sleep(LOOK_EVERY);
                if (fileKey().equals(file) || isHeld()) continue;
                ServerSocketChannel before = listener;
                listener = bound();
                file = fileKey();
                accept(listener);
                before.close();
                log.info("recreated the socket that relays connections to RStudio Server server={}", server);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            log.error(
                    "could not recreate the relay socket for RStudio Server server={} because={}",
                    server,
                    e.toString());
        }
    }

    private boolean isHeld() {
        try (SocketChannel _ = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return true;
        } catch (IOException nobody) {
            return false;
        }
    }

    private void accept(ServerSocketChannel from) throws IOException {
        UserPrincipal allowed = Files.getOwner(socket, LinkOption.NOFOLLOW_LINKS);
        Thread.ofVirtual().name("rserver-gate").start(() -> {
            try {
                while (true) {
                    SocketChannel asker = from.accept();
                    if (!room.tryAcquire()) {
                        log.warn(
                                "refused a connection to RStudio Server because"
                                        + " Carrel's connection limit was reached connections={}",
                                MOST_CONNECTIONS);
                        asker.close();
                        continue;
                    }
                    Thread.ofVirtual().name("rserver-gate").start(() -> {
                        try {
                            pass(asker, allowed);
                        } finally {
                            room.release();
                        }
                    });
                }
            } catch (IOException e) {
                if (from.isOpen())
                    log.error(
                            "could not accept a connection on the relay socket for RStudio Server because={}",
                            e.toString());
            }
        });
    }

    private void pass(SocketChannel asker, UserPrincipal allowed) {
        try (asker) {
            if (!asker.getOption(ExtendedSocketOptions.SO_PEERCRED).user().equals(allowed)) return;
            Optional<SocketChannel> reached = reached(asker);
            if (reached.isEmpty()) return;
            try (SocketChannel there = reached.get()) {
                Thread answer = Thread.ofVirtual().start(() -> {
                    copy(there, asker);
                    close(there); // what is still asked nobody answers
                });
                copy(asker, there);
                answer.join(REST);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            log.debug("the connection to RStudio Server failed because={}", e.toString());
        }
    }

    /// Nobody there is said in words that the agent hands on.
    private Optional<SocketChannel> reached(SocketChannel asker) throws IOException {
        try {
            return Optional.of(open(server));
        } catch (IOException e) {
            String why =
                    e instanceof NoSuchFileException ? "the socket does not exist" : String.valueOf(e.getMessage());
            byte[] body = (Launcher.SILENT_SERVER + server + " (" + why + ")\n").getBytes(StandardCharsets.UTF_8);
            ByteBuffer answer = ByteBuffer.allocate(body.length + 256);
            answer.put(
                    ("HTTP/1.1 503 Service Unavailable\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: "
                                    + body.length + "\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            answer.put(body).flip();
            // a question left unread would take the answer away with it
            asker.read(ByteBuffer.allocate(BUFFER_BYTES));
            while (answer.hasRemaining()) asker.write(answer);
            return Optional.empty();
        }
    }

    /// The file is held while it is looked at and opened, so that nothing can take its place in between.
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
            log.debug("can't close a connection because={}", e.toString());
        }
    }

    @Override
    public void close() throws IOException {
        watch.interrupt();
        listener.close();
        if (fileKey().equals(file)) Files.deleteIfExists(socket);
    }
}
