package org.carrel.gateway.restart;

import static org.carrel.gateway.restart.HandoverChannel.SILENCE_TIMEOUT;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.gateway.restart.HandoverChannel.Received;
import org.carrel.gateway.restart.HandoverMessage.Ask;
import org.carrel.gateway.restart.HandoverMessage.Busy;
import org.carrel.gateway.restart.HandoverMessage.Handed;
import org.carrel.gateway.restart.HandoverMessage.Me;
import org.carrel.gateway.restart.HandoverMessage.Place;
import org.carrel.gateway.restart.HandoverMessage.Ready;
import org.carrel.gateway.restart.HandoverMessage.Refused;
import org.carrel.gateway.restart.HandoverMessage.Took;
import org.carrel.gateway.restart.HandoverMessage.Use;
import org.carrel.gateway.restart.HandoverMessage.Who;
import org.carrel.gateway.restart.HandoverMessage.Yours;
import org.carrel.gateway.restart.PacketSocket.Packet;

/// The connection to the old Carrel process during a hot restart. The old process runs as this process's user or as
/// root. Its messages are still validated, because it may be a different version of Carrel.
public final class Predecessor implements AutoCloseable {
    /// The timeout for messages from the old process after the takeover. The timeout is long, because the old
    /// process sends a message only when its remaining connections change.
    private static final Duration IDLE_TIMEOUT = Duration.ofDays(2);

    private static final int OUTPUTS = 2;

    /// Thrown when the predecessor refuses the hot restart and keeps running. The message gives the reason.
    public static final class RefusedException extends IOException {
        RefusedException(String reason) {
            super(reason);
        }
    }

    private final HandoverChannel channel;
    private final Place place;
    private final List<Integer> outputs;
    private final List<ListeningSocket> listeners;

    private Predecessor(PacketSocket socket, Place place, List<Integer> outputs, List<ListeningSocket> listeners) {
        this.channel = new HandoverChannel(socket, place.takesProgress());
        this.place = place;
        this.outputs = outputs;
        this.listeners = List.copyOf(listeners);
    }

    /// Asks the running process to describe itself.
    /// @param path the path of its control socket
    /// @return the description, or empty if no process is running
    public static Optional<Me> describe(Path path) throws IOException {
        String who = HandoverMessage.text(new Who());
        Optional<PacketSocket> connection = connect(path);
        if (connection.isEmpty()) return Optional.empty();
        try (PacketSocket socket = connection.get()) {
            socket.send(who);
            Packet packet = socket.receive(SILENCE_TIMEOUT);
            packet.drop();
            return switch (HandoverMessage.parse(packet.text())) {
                case Me me -> Optional.of(me);
                case Refused(var reason) -> throw new RefusedException(reason);
                default -> throw new IOException("the running Carrel process sent an unexpected response");
            };
        }
    }

    /// Requests a hot restart and receives the old process's listening sockets. The old process keeps accepting
    /// connections until `receive` is called. It waits for as long as the calling thread makes progress.
    /// @return empty if no old process is running
    /// @throws RefusedException if the old process refuses
    public static Optional<Predecessor> requestHandover(Path path, String version) throws IOException {
        // Encode the request before connecting, because a new process's first JSON call can take seconds on a busy
        // machine.
        String ask = HandoverMessage.text(
                new Ask(HandoverMessage.PROTOCOL, ProcessHandle.current().pid(), version, true, true));
        Optional<PacketSocket> connection = connect(path);
        if (connection.isEmpty()) return Optional.empty();
        PacketSocket socket = connection.get();
        try {
            socket.send(ask);
            Predecessor predecessor = fromResponse(socket, socket.receive(SILENCE_TIMEOUT));
            predecessor.channel.startReporting();
            return Optional.of(predecessor);
        } catch (IOException | RuntimeException failed) {
            socket.close();
            throw failed;
        }
    }

    private static Predecessor fromResponse(PacketSocket socket, Packet answer) throws IOException {
        try {
            return switch (HandoverMessage.parse(answer.text())) {
                case Place place -> fromResponse(socket, place, answer.files());
                case Refused(var reason) -> throw new RefusedException(reason);
                default -> throw new IOException("the running Carrel process sent an unexpected response");
            };
        } catch (IOException | RuntimeException failed) {
            answer.drop();
            throw failed;
        }
    }

    private static Predecessor fromResponse(PacketSocket socket, Place place, List<Integer> files) throws IOException {
        if (files.size() <= OUTPUTS)
            throw new IOException("the running Carrel process did not hand over any listening sockets");
        List<ListeningSocket> listeners = new ArrayList<>();
        for (int file : files.subList(OUTPUTS, files.size())) listeners.add(ListeningSocket.received(file));
        return new Predecessor(socket, place, files.subList(0, OUTPUTS), listeners);
    }

    private static Optional<PacketSocket> connect(Path path) throws IOException {
        if (!Files.exists(path)) return Optional.empty();
        PacketSocket socket;
        try {
            socket = PacketSocket.connect(path);
        } catch (PacketSocket.NoListenerException nobody) {
            return Optional.empty();
        }
        int peer = socket.peerUid();
        int owner = (int) Files.getAttribute(path, "unix:uid");
        if (peer == 0 || peer == ControlSocket.ownUid() || peer == owner && ControlSocket.ownUid() == 0)
            return Optional.of(socket);
        socket.close();
        throw new IOException(path + " belongs to another user (uid " + peer + ")");
    }

    public long pid() {
        return place.pid();
    }

    /// Returns the user that started the predecessor.
    public int uid() {
        return place.uid();
    }

    public String version() {
        return place.version();
    }

    /// Returns the listening sockets, which the caller then owns.
    public List<ListeningSocket> listeners() {
        return listeners;
    }

    /// Reports that this process is ready, and receives the old process's open connections. The old process stops
    /// accepting new connections.
    /// @param handedConnections collects the received connections, even if the handover later fails
    /// @return the number of connections that stay with the old process
    /// @throws RefusedException if the old process cancels the handover and keeps running
    /// @throws EOFException if the old process died. This process can then take over with the connections received
    ///     so far.
    public int receive(List<HandedConnection> handedConnections) throws IOException {
        if (!send(new Ready())) throw new EOFException("the other Carrel process closed the connection");
        while (true) {
            Received next = channel.receive(SILENCE_TIMEOUT);
            switch (next.message()) {
                case Handed handed -> handedConnections.add(HandedConnection.of(handed, next.packet()));
                case Yours(var busy) -> {
                    return busy;
                }
                case Refused(var reason) -> throw new RefusedException(reason);
                default -> next.packet().drop();
            }
        }
    }

    /// Tells the old process that this process is taking over. If the old process has already exited, nothing
    /// happens.
    /// @throws RefusedException if the old process has canceled the hot restart, so this process must not serve
    public void confirmTakeover() throws IOException {
        channel.stopReporting();
        send(new Took());
    }

    /// @return false if the old process has exited
    private boolean send(HandoverMessage message) throws IOException {
        try {
            channel.send(message);
            return true;
        } catch (IOException notReading) {
            // An old process that is still running says why it stopped reading.
            try {
                if (channel.receive(SILENCE_TIMEOUT).message() instanceof Refused(var reason))
                    throw new RefusedException(reason);
                throw notReading;
            } catch (EOFException exited) {
                return false;
            }
        }
    }

    /// Redirects this process's standard output and error to the predecessor's terminal, file or journal.
    public void inheritOutputs() throws IOException {
        System.out.flush();
        System.err.flush();
        for (int i = 0; i < OUTPUTS; i++) SystemCalls.redirect(outputs.get(i), i + 1);
        outputs.forEach(SystemCalls::close);
    }

    /// After the takeover, receives connections from the old process until that process has none left.
    /// @param uses called with each updated list of the old process's remaining connections. The last list is
    ///     empty.
    public void receiveRemaining(Consumer<HandedConnection> handedConnections, Consumer<List<Use>> uses) {
        try {
            while (true) {
                Received next = channel.receive(IDLE_TIMEOUT);
                switch (next.message()) {
                    case Handed handed -> handedConnections.accept(HandedConnection.of(handed, next.packet()));
                    case Busy(var present) -> uses.accept(present);
                    default -> next.packet().drop();
                }
            }
        } catch (IOException end) {
            uses.accept(List.of());
        } finally {
            close();
        }
    }

    @Override
    public void close() {
        channel.close();
    }
}
