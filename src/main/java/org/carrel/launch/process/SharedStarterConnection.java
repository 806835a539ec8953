package org.carrel.launch.process;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.carrel.launch.process.StarterMessages.Request;
import org.carrel.launch.process.StarterMessages.Response;
import org.jspecify.annotations.Nullable;

/// A connection to the starter that concurrent usage measurements share. All sessions are measured every few seconds,
/// and each new connection costs the starter a thread and two name lookups, possibly on a directory server. The
/// connection is closed when no caller is waiting for it.
final class SharedStarterConnection {
    private final StarterConnection starter;
    private final Duration lockTimeout;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable SocketChannel channel;

    /// @param lockTimeout how long to wait for the shared connection. After that, a separate connection is used,
    ///     because the previous request may be blocked in the kernel
    SharedStarterConnection(StarterConnection starter, Duration lockTimeout) {
        this.starter = starter;
        this.lockTimeout = lockTimeout;
    }

    Response exchange(Request.Measure request) throws IOException {
        if (!acquire()) return starter.exchange(request);
        boolean answered = false;
        try {
            Response response = exchangeShared(request);
            answered = true;
            return response;
        } finally {
            if (!answered || !lock.hasQueuedThreads()) disconnect();
            lock.unlock();
        }
    }

    private boolean acquire() throws InterruptedIOException {
        try {
            return lock.tryLock(lockTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the privileged starter");
        }
    }

    private Response exchangeShared(Request request) throws IOException {
        if (channel != null)
            try {
                return starter.exchange(channel, request);
            } catch (InterruptedIOException | ClosedChannelException givenUp) {
                throw givenUp;
            } catch (IOException perhapsOld) {
                // The connection may be stale, because the caller for which it was kept open may have timed out long
                // ago.
                disconnect();
            }
        SocketChannel fresh = starter.connect();
        channel = fresh;
        return starter.exchange(fresh, request);
    }

    private void disconnect() {
        if (channel != null) StarterConnection.close(channel);
        channel = null;
    }
}
