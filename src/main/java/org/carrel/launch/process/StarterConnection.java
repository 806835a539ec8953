package org.carrel.launch.process;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.carrel.launch.process.StarterWords.Ask;
import org.carrel.launch.process.StarterWords.Told;

/// Questions to the privileged starter, each over a connection of its own or the `SharedLine`. One that was killed is
/// waited for, since it is begun again; when it stays away, every question fails with what to do.
final class StarterConnection implements AutoCloseable {
    /// ten seconds together
    private static final int TRIES = 100;

    private static final Duration TRY_EVERY = Duration.ofMillis(100);

    private final Path socket;
    private final ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor(
            task -> Thread.ofPlatform().daemon().name("starter-patience").unstarted(task));

    StarterConnection(Path socket) {
        this.socket = socket;
    }

    Told exchange(Ask ask) throws IOException {
        return exchange(ask, (channel, patience) -> told(channel));
    }

    /// For what has no answer but that it was done.
    void run(Ask ask) throws IOException {
        done(exchange(ask));
    }

    interface Talk {
        Told over(SocketChannel channel, Patience patience) throws IOException;
    }

    Told exchange(Ask ask, Talk talk) throws IOException {
        try (SocketChannel channel = connect()) {
            return exchange(channel, ask, talk);
        } catch (ClosedByInterruptException e) {
            throw interrupted(e);
        }
    }

    /// @param open stays open
    Told exchange(SocketChannel open, Ask ask) throws IOException {
        try {
            return exchange(open, ask, (channel, patience) -> told(channel));
        } catch (ClosedByInterruptException e) {
            throw interrupted(e);
        }
    }

    private Told exchange(SocketChannel channel, Ask ask, Talk talk) throws IOException {
        try (Patience patience = new Patience(watch, Starter.PATIENCE, () -> close(channel))) {
            StarterWire.ask(channel, ask);
            return talk.over(channel, patience);
        }
    }

    private static InterruptedIOException interrupted(ClosedByInterruptException cause) {
        InterruptedIOException interrupted =
                new InterruptedIOException("interrupted while waiting for a response from the privileged starter");
        interrupted.initCause(cause);
        return interrupted;
    }

    static Told told(SocketChannel channel) throws IOException {
        Told told = StarterWire.told(channel);
        if (told instanceof Told.Failed(var sentence)) throw new IOException(sentence);
        return told;
    }

    /// A full queue refuses at once, on a virtual thread; so does a starter that was killed, whose socket is still
    /// there.
    SocketChannel connect() throws IOException {
        for (int tries = 1; true; tries++) {
            SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
            try {
                connect(channel);
                return channel;
            } catch (IOException e) {
                channel.close();
                boolean mayAnswerSoon = e.getCause() instanceof SocketException && Files.exists(socket);
                if (!mayAnswerSoon || tries == TRIES) throw e;
            }
            pause();
        }
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(TRY_EVERY);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClosedByInterruptException();
        }
    }

    private void connect(SocketChannel channel) throws IOException {
        try {
            channel.connect(UnixDomainSocketAddress.of(socket));
        } catch (ClosedByInterruptException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(
                    "the privileged starter is not responding at " + socket
                            + "; restart Carrel as root (running sessions are not affected)",
                    e);
        }
    }

    static void done(Told told) throws IOException {
        if (!(told instanceof Told.Done)) throw unasked(told);
    }

    static IOException unasked(Told told) {
        return new IOException("unexpected response from the privileged starter: " + told);
    }

    static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            // it was given up already
        }
    }

    @Override
    public void close() {
        watch.shutdownNow();
    }
}
