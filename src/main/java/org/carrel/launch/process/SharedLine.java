package org.carrel.launch.process;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.carrel.launch.process.StarterWords.Ask;
import org.carrel.launch.process.StarterWords.Told;
import org.jspecify.annotations.Nullable;

/// One connection to the starter for the measurements that are asked for together, as those of all sessions are every
/// few seconds. Each connection costs the starter a thread and two look-ups of names, which may be a directory
/// server's. It is closed when nobody waits for it.
final class SharedLine {
    private final StarterConnection starter;
    private final Duration longestWait;
    private final ReentrantLock turn = new ReentrantLock();
    private @Nullable SocketChannel open;

    /// @param longestWait for a turn; then the one before may hang in the kernel, and another connection is taken
    SharedLine(StarterConnection starter, Duration longestWait) {
        this.starter = starter;
        this.longestWait = longestWait;
    }

    Told exchange(Ask.Measure ask) throws IOException {
        if (!awaitTurn()) return starter.exchange(ask);
        boolean answered = false;
        try {
            Told told = inTurn(ask);
            answered = true;
            return told;
        } finally {
            if (!answered || !turn.hasQueuedThreads()) hangUp();
            turn.unlock();
        }
    }

    private boolean awaitTurn() throws InterruptedIOException {
        try {
            return turn.tryLock(longestWait.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the privileged starter");
        }
    }

    private Told inTurn(Ask ask) throws IOException {
        if (open != null)
            try {
                return starter.exchange(open, ask);
            } catch (InterruptedIOException | ClosedChannelException givenUp) {
                throw givenUp;
            } catch (IOException perhapsOld) {
                hangUp(); // who it was kept for may have given up long ago
            }
        SocketChannel fresh = starter.connect();
        open = fresh;
        return starter.exchange(fresh, ask);
    }

    private void hangUp() {
        if (open != null) StarterConnection.close(open);
        open = null;
    }
}
