package org.carrel.gateway.restart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.gateway.restart.HandoverMessage.Ask;
import org.carrel.gateway.restart.HandoverMessage.Me;
import org.carrel.gateway.restart.HandoverMessage.Place;
import org.carrel.gateway.restart.HandoverMessage.Refused;
import org.carrel.gateway.restart.HandoverMessage.Who;
import org.carrel.gateway.restart.PacketSocket.Packet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Unix socket on which a running Carrel process reports its identity and accepts hot restart requests. Only root
/// and the process's own user may use it.
public final class ControlSocket implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ControlSocket.class);
    private static final int MAX_CLIENTS = 4;
    /// The timeout for a client's request. On an overloaded machine, a newly started process can take many seconds
    /// between connecting and sending.
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);
    /// How long the new process may make no progress while it prepares. It may be waiting for its starter, and no
    /// client is waiting yet.
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(120);

    private static final int[] OUTPUTS = {1, 2};

    private final PacketSocket socket;
    private final Path path;
    private final Me identity;
    private final Listeners listeners;
    private final Consumer<Successor> successors;
    private final int uid;
    private final Semaphore clientPermits = new Semaphore(MAX_CLIENTS);
    private final Loop acceptor = Loop.continuous("control", this::accept).onPlatformThread();
    private final AtomicBoolean isHandoverInProgress = new AtomicBoolean();

    /// Provides duplicate descriptors of the listening sockets.
    public interface Listeners {
        /// @param includePeerPort whether to include the peer port's socket, if there is one
        List<ListeningSocket> duplicates(boolean includePeerPort) throws IOException;
    }

    private ControlSocket(
            PacketSocket socket, Path path, Me identity, Listeners listeners, Consumer<Successor> successors)
            throws IOException {
        this.socket = socket;
        this.path = path;
        this.identity = identity;
        this.listeners = listeners;
        this.successors = successors;
        this.uid = ownUid();
    }

    /// @param path the socket's path, in a directory that only this process's user and root can write
    /// @param successors called when a new process is ready to take over, for one process at a time. The callback
    ///     takes ownership of the `Successor` and must not block.
    public static ControlSocket open(Path path, Me identity, Listeners listeners, Consumer<Successor> successors)
            throws IOException {
        PacketSocket socket = PacketSocket.listen(path);
        ControlSocket control = new ControlSocket(socket, path, identity, listeners, successors);
        control.acceptor.start();
        return control;
    }

    static int ownUid() throws IOException {
        return (int) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
    }

    private void accept() throws IOException {
        socket.accept().ifPresent(client -> {
            if (clientPermits.tryAcquire()) Threads.startDaemon("control asker", () -> serve(client));
            else client.close();
        });
    }

    private void serve(PacketSocket client) {
        boolean kept = false;
        try {
            int peer = client.peerUid();
            if (peer != 0 && peer != uid) {
                log.warn(
                        "refused a connection to the control socket because it came from another system user uid={}",
                        peer);
                return;
            }
            Packet packet = client.receive(REQUEST_TIMEOUT);
            packet.drop(); // A request should carry no file descriptors.
            switch (HandoverMessage.parse(packet.text())) {
                case Who _ -> client.send(HandoverMessage.text(identity));
                case Ask ask -> kept = startHandover(client, ask);
                default -> client.send(HandoverMessage.text(new Refused("unexpected message on the control socket")));
            }
        } catch (IOException gone) {
            log.info("control socket client disconnected cause=\"{}\"", gone.getMessage());
        } finally {
            if (!kept) client.close();
            clientPermits.release();
        }
    }

    /// Offers the listening sockets to a new process and waits until it is ready.
    /// @return whether ownership of the connection passed to a [Successor]
    private boolean startHandover(PacketSocket client, Ask ask) throws IOException {
        if (ask.protocol() != HandoverMessage.PROTOCOL) {
            client.send(
                    HandoverMessage.text(new Refused("the new process uses handover protocol version " + ask.protocol()
                            + ", but the running process uses version " + HandoverMessage.PROTOCOL
                            + "; stop the running Carrel, then start the new version")));
            return false;
        }
        if (!isHandoverInProgress.compareAndSet(false, true)) {
            client.send(HandoverMessage.text(
                    new Refused("another process is already taking over from the running Carrel")));
            return false;
        }
        boolean ready = false;
        Successor successor;
        try {
            log.info("hot restart requested successor={} version={}", ask.pid(), ask.version());
            if (!sendListeners(client, ask.takesDoor())) return false;
            successor = new Successor(client, ask, () -> isHandoverInProgress.set(false));
            successor.awaitReady(READY_TIMEOUT);
            ready = true;
        } finally {
            if (!ready) isHandoverInProgress.set(false);
        }
        successors.accept(successor);
        return true;
    }

    private boolean sendListeners(PacketSocket client, boolean includePeerPort) throws IOException {
        List<ListeningSocket> duplicates;
        try {
            duplicates = listeners.duplicates(includePeerPort);
        } catch (IOException impossible) {
            client.send(HandoverMessage.text(new Refused(String.valueOf(impossible.getMessage()))));
            return false;
        }
        try {
            int[] files = new int[OUTPUTS.length + duplicates.size()];
            System.arraycopy(OUTPUTS, 0, files, 0, OUTPUTS.length);
            for (int i = 0; i < duplicates.size(); i++)
                files[OUTPUTS.length + i] = duplicates.get(i).descriptor();
            client.send(
                    HandoverMessage.text(new Place(identity.pid(), identity.uid(), identity.version(), true)), files);
            return true;
        } finally {
            duplicates.forEach(ListeningSocket::close);
        }
    }

    /// Closes the socket. The socket file is kept, and the next process replaces it.
    @Override
    public void close() {
        acceptor.stop();
        socket.close();
    }
}
