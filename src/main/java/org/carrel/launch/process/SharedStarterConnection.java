package org.carrel.launch.process;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.carrel.launch.protocol.StarterMessages.Request;
import org.carrel.launch.protocol.StarterMessages.Response;
import org.carrel.launch.root.Starter;
import org.jspecify.annotations.Nullable;

/// One connection to the privileged starter, shared by concurrent requests for sessions' resource usage. The connection
/// closes when no request is waiting.
///
/// Sharing matters because Carrel measures every session every few seconds. Each new connection costs the starter a
/// thread and two name lookups, which may go to a directory server.
final class SharedStarterConnection {
    /// Without this limit, a slow starter would get a connection for every session in every round, and would have
    /// none left for starts and stops.
    static final int MAX_EXTRA_CONNECTIONS = 16;

    private final StarterConnection starter;
    private final Duration lockTimeout;
    private final ReentrantLock lock = new ReentrantLock();
    private final Semaphore extraConnections = new Semaphore(MAX_EXTRA_CONNECTIONS);
    private @Nullable SocketChannel channel;

    /// @param lockTimeout how long a caller waits for the shared connection before opening its own. The request
    ///     that occupies the shared connection may be blocked in the kernel.
    SharedStarterConnection(StarterConnection starter, Duration lockTimeout) {
        this.starter = starter;
        this.lockTimeout = lockTimeout;
    }

    Response exchange(Request.Measure request) throws IOException {
        if (!acquire()) return exchangeSeparately(request);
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

    /// Takes the shared connection and returns true, or takes a permit for an extra connection and returns false.
    private boolean acquire() throws InterruptedIOException {
        try {
            if (lock.tryLock(lockTimeout.toMillis(), TimeUnit.MILLISECONDS)) return true;
            if (extraConnections.tryAcquire(Starter.IDLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) return false;
            throw new InterruptedIOException("timed out while waiting for the privileged starter");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the privileged starter");
        }
    }

    private Response exchangeSeparately(Request request) throws IOException {
        try {
            return starter.exchange(request);
        } finally {
            extraConnections.release();
        }
    }

    private Response exchangeShared(Request request) throws IOException {
        if (channel != null)
            try {
                return starter.exchange(channel, request);
            } catch (InterruptedIOException | ClosedChannelException givenUp) {
                throw givenUp;
            } catch (IOException perhapsOld) {
                // The connection may be stale. It was kept open for a waiting caller, which may have timed out long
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
