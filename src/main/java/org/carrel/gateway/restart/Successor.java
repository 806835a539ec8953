package org.carrel.gateway.restart;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.gateway.restart.HandoverMessage.Ask;
import org.carrel.gateway.restart.HandoverMessage.Busy;
import org.carrel.gateway.restart.HandoverMessage.Ready;
import org.carrel.gateway.restart.HandoverMessage.Refused;
import org.carrel.gateway.restart.HandoverMessage.Took;
import org.carrel.gateway.restart.HandoverMessage.Use;
import org.carrel.gateway.restart.HandoverMessage.Yours;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connection to a new Carrel process that wants to take over from this one. This process decides whether the hot
/// restart has succeeded.
public final class Successor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Successor.class);
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

    private final HandoverChannel channel;
    private final Optional<ProcessHandle> process;
    private final Runnable onClose;
    private final Ask ask;
    private List<Use> lastReported = List.of();

    Successor(PacketSocket socket, Ask ask, Runnable onClose) throws IOException {
        this.channel = new HandoverChannel(socket, ask.takesProgress());
        this.process = socket.peerProcess().filter(peer -> !peer.equals(ProcessHandle.current()));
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

    void awaitReady(Duration silenceTimeout) throws IOException {
        try {
            expect(Ready.class, silenceTimeout);
        } catch (IOException failed) {
            abort(failed);
            throw failed;
        }
    }

    /// Keeps the successor waiting for as long as the calling thread makes progress, until `transferControl`.
    public void startReporting() {
        channel.startReporting();
    }

    /// Sends a connection to the successor. This process's descriptors stay open; see `HandedConnection.drop`.
    public void sendConnection(HandedConnection handedConnection) throws IOException {
        channel.send(handedConnection.state(), handedConnection.descriptors());
    }

    /// Tells the successor to take over. Call this method after sending all transferable connections and releasing
    /// all exclusive resources.
    public void transferControl(int busy) throws IOException {
        channel.stopReporting();
        channel.send(new Yours(busy));
    }

    /// Reports the connections that this process still has, if they have changed since the last report.
    public void reportBusy(List<Use> uses) throws IOException {
        if (uses.equals(lastReported)) return;
        channel.send(new Busy(uses));
        lastReported = uses;
    }

    /// Cancels the hot restart, so that this process keeps running.
    public void refuse(String reason) {
        channel.shutdownInput();
        channel.offer(new Refused(reason));
    }

    /// Cancels the hot restart after a failure. A successor that timed out is killed, because it may hold the lock of
    /// the state directory, and because `carrel upgrade` waits for it.
    public void abort(IOException failure) {
        if (!(failure instanceof InterruptedIOException)) {
            refuse(String.valueOf(failure.getMessage()));
            return;
        }
        refuse("timed out, because the new process made no progress");
        Optional<ProcessHandle> killed = process.filter(ProcessHandle::destroyForcibly);
        log.warn("the new process made no progress successor={} killed={}", pid(), killed.isPresent());
        killed.ifPresent(it -> it.onExit()
                .completeOnTimeout(it, EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join());
    }

    /// @throws IOException if the successor did not take over. The caller must then call `abort` and keep running.
    public void awaitTakeover() throws IOException {
        awaitTakeover(HandoverChannel.SILENCE_TIMEOUT);
    }

    void awaitTakeover(Duration silenceTimeout) throws IOException {
        try {
            expect(Took.class, silenceTimeout);
        } catch (InterruptedIOException timedOut) {
            // After this call, `Took` has either arrived or cannot be sent, so the processes cannot disagree.
            channel.shutdownInput();
            try {
                expect(Took.class, Duration.ZERO);
            } catch (EOFException notSent) {
                throw timedOut;
            }
        }
    }

    private void expect(Class<? extends HandoverMessage> type, Duration silenceTimeout) throws IOException {
        HandoverMessage message = channel.receive(silenceTimeout).message();
        if (!type.isInstance(message)) throw new IOException("the new process sent an unexpected message: " + message);
    }

    @Override
    public void close() {
        channel.close();
        onClose.run();
    }
}
