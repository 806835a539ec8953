package org.carrel.feature.homes.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.ReplicaDesk.Piece;

/// A transfer to this machine, driven by the node that the files come from.
final class IncomingReplica implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Owner user;
    private final Thread receiver;
    private final BytePipe in = new BytePipe();
    private final BytePipe out = new BytePipe();
    private volatile Optional<String> failed = Optional.empty();
    private final AtomicLong receivedBytes = new AtomicLong();
    private volatile long askedNanos = System.nanoTime();

    interface Receiving {
        /// Returns when all is on disk and known to be.
        void run(InputStream from, OutputStream to) throws IOException, InterruptedException;
    }

    IncomingReplica(Owner user, Receiving receiving) {
        this.user = user;
        receiver = Thread.ofVirtual().name("replica-receive").start(() -> receive(receiving));
    }

    private void receive(Receiving receiving) {
        try {
            receiving.run(in.input(), out.output());
        } catch (IOException | RuntimeException broken) {
            if (failed.isEmpty()) failed = Optional.of(String.valueOf(broken.getMessage()));
        } catch (InterruptedException closing) {
            failed = Optional.of("this node was shut down");
        } finally {
            in.close();
            out.close();
        }
    }

    Owner user() {
        return user;
    }

    long receivedBytes() {
        return receivedBytes.get();
    }

    /// The time since the sender's last call.
    Duration silence() {
        return Duration.ofNanos(System.nanoTime() - askedNanos);
    }

    void write(byte[] bytes) throws IOException {
        askedNanos = System.nanoTime();
        receivedBytes.addAndGet(bytes.length);
        in.write(bytes, 0, bytes.length);
    }

    Piece read() throws IOException {
        askedNanos = System.nanoTime();
        Optional<byte[]> bytes = out.read(ReplicaDesk.PIECE, PATIENCE);
        if (bytes.isEmpty() && failed.isPresent()) throw new IOException(failed.get());
        return new Piece(bytes.orElse(new byte[0]), bytes.isEmpty());
    }

    /// Breaks it off, and waits until nothing touches the replica any more.
    /// @return false when that takes too long
    boolean end(Duration patience) throws InterruptedException {
        fail("the transfer was canceled");
        return receiver.join(patience);
    }

    /// Breaks it off.
    void fail(String why) {
        failed = Optional.of(why);
        close();
    }

    @Override
    public void close() {
        in.close();
        out.close();
    }
}
