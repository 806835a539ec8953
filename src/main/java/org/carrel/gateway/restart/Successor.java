package org.carrel.gateway.restart;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.carrel.gateway.restart.HandoverMessage.Ask;
import org.carrel.gateway.restart.HandoverMessage.Busy;
import org.carrel.gateway.restart.HandoverMessage.Refused;
import org.carrel.gateway.restart.HandoverMessage.Took;
import org.carrel.gateway.restart.HandoverMessage.Use;
import org.carrel.gateway.restart.HandoverMessage.Yours;

/// The connection to a new Carrel process that has finished preparing and is ready to take over from this one.
public final class Successor implements AutoCloseable {
    private final PacketSocket socket;
    private final Runnable onClose;
    private final Ask ask;
    private List<Use> lastReported = List.of();

    Successor(PacketSocket socket, Ask ask, Runnable onClose) {
        this.socket = socket;
        this.ask = ask;
        this.onClose = onClose;
    }

    public String version() {
        return ask.version();
    }

    public long pid() {
        return ask.pid();
    }

    /// Returns whether the successor takes over the peer port's socket. Otherwise this process must release the
    /// port.
    public boolean takesPeerPort() {
        return ask.takesDoor();
    }

    /// Sends a connection to the successor. This process's descriptors stay open; see `HandedConnection.drop`.
    public void sendConnection(HandedConnection handedConnection) throws IOException {
        socket.send(HandoverMessage.text(handedConnection.state()), handedConnection.descriptors());
    }

    /// Tells the successor to take over. Call this method after sending all transferable connections and releasing
    /// all exclusive resources.
    public void transferControl(int busy) throws IOException {
        socket.send(HandoverMessage.text(new Yours(busy)));
    }

    /// Reports the connections that this process still has, if they have changed since the last report.
    public void reportBusy(List<Use> uses) throws IOException {
        if (uses.equals(lastReported)) return;
        socket.send(HandoverMessage.text(new Busy(uses)));
        lastReported = uses;
    }

    /// Cancels the hot restart, so that this process keeps running.
    public void refuse(String reason) {
        try {
            socket.send(HandoverMessage.text(new Refused(reason)));
        } catch (IOException gone) {
            // The successor has already disconnected.
        }
    }

    /// @throws IOException if the successor did not take over, in which case this process must keep running
    public void awaitTakeover(Duration timeout) throws IOException {
        HandoverMessage message = HandoverMessage.parse(socket.receive(timeout).text());
        if (!(message instanceof Took)) throw new IOException("the new process sent an unexpected message: " + message);
    }

    @Override
    public void close() {
        socket.close();
        onClose.run();
    }
}
