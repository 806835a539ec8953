package org.carrel.peer.transport;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.node.ConnectionLimiter;

/// Counts and queues the connections to workloads that send a greeting first, such as Rserve. This class is
/// thread-safe.
///
/// Such a workload accepts clients one at a time from a short backlog (16 for Rserve). Excess connections are refused
/// on a Unix socket and silently dropped on a TCP port: of 100 simultaneous connections, 57 never received the
/// greeting. This class therefore lets only a few connections wait for a greeting at a time, across all gateways.
///
/// If a workload has reached its connection limit, a TCP front can ask to be notified when a connection closes.
public final class ConnectionLimiters {
    static final int MAX_PENDING_GREETINGS = 8;

    /// A TCP front's request to be notified when a workload can accept another connection. The TCP front may be on
    /// any node.
    /// @param loop the event loop on which the callback runs
    record Waiter(EventExecutor loop, Runnable callback) {}

    private static final class EndpointState {
        private final ConnectionLimiter<Waiter> limiter = new ConnectionLimiter<>();
        private int pendingGreetings;
        private final Deque<Runnable> queue = new ArrayDeque<>();
    }

    private final long startNanos = System.nanoTime();
    private final Map<Endpoint, EndpointState> byEndpoint = new HashMap<>();
    private final FrontClientTracker clients = new FrontClientTracker();

    /// Returns the tracker for the clients of established connections.
    public FrontClientTracker clients() {
        return clients;
    }

    /// Acquires a permit for one connection. The caller must release the permit with `release`.
    /// @return false if the connection limit has been reached
    synchronized boolean tryAcquire(Endpoint endpoint, int maxConnections) {
        return byEndpoint
                .computeIfAbsent(endpoint, _ -> new EndpointState())
                .limiter
                .tryAcquire(maxConnections);
    }

    void release(Endpoint endpoint) {
        synchronized (this) {
            EndpointState state = byEndpoint.get(endpoint);
            if (state == null) return;
            state.limiter.release();
            removeIfIdle(endpoint, state);
        }
        notifyNextWaiter(endpoint);
    }

    private void removeIfIdle(Endpoint endpoint, EndpointState state) {
        if (state.limiter.isIdle()) byEndpoint.remove(endpoint);
    }

    /// Registers a waiter, which is notified once when capacity may be free. See `ConnectionLimiter`.
    /// @param waited how long the waiter's client has already waited
    void addWaiter(Endpoint endpoint, Waiter waiter, Duration waited, int maxConnections) {
        synchronized (this) {
            byEndpoint
                    .computeIfAbsent(endpoint, _ -> new EndpointState())
                    .limiter
                    .subscribe(waiter, now().minus(waited), maxConnections);
        }
        notifyNextWaiter(endpoint);
    }

    synchronized void removeWaiter(Endpoint endpoint, Waiter waiter) {
        EndpointState state = byEndpoint.get(endpoint);
        if (state == null) return;
        state.limiter.unsubscribe(waiter);
        removeIfIdle(endpoint, state);
    }

    private void notifyNextWaiter(Endpoint endpoint) {
        Optional<Waiter> next;
        synchronized (this) {
            EndpointState state = byEndpoint.get(endpoint);
            if (state == null) return;
            next = state.limiter.pollSubscriber();
            removeIfIdle(endpoint, state);
        }
        if (next.isEmpty()) return;
        EventExecutor loop = next.get().loop();
        try {
            loop.execute(next.get().callback());
            loop.schedule(
                    () -> notifyNextWaiter(endpoint),
                    ConnectionLimiter.NOTIFY_NEXT_DELAY.toMillis(),
                    TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            // This waiter's event loop has shut down, so notify the next waiter.
            notifyNextWaiter(endpoint);
        }
    }

    /// Returns the time on a monotonic clock.
    private Instant now() {
        return Instant.EPOCH.plusNanos(System.nanoTime() - startNanos);
    }

    /// Returns the number of connections to this node's workloads, from all gateways. Only workloads that send a
    /// greeting first, such as Rserve, are counted.
    public synchronized int connections() {
        return byEndpoint.values().stream()
                .mapToInt(state -> state.limiter.connections())
                .sum();
    }

    /// Runs `connect` as soon as fewer than `MAX_PENDING_GREETINGS` connections are waiting for a greeting. The
    /// caller must call `finishGreeting` afterwards. The queue is bounded, because every caller holds a connection
    /// permit.
    void enqueueConnect(Endpoint endpoint, Runnable connect) {
        synchronized (this) {
            EndpointState state = byEndpoint.get(endpoint);
            if (state != null && state.pendingGreetings >= MAX_PENDING_GREETINGS) {
                state.queue.add(connect);
                return;
            }
            if (state != null) state.pendingGreetings++;
        }
        connect.run();
    }

    /// Lets the next queued connection proceed, after a greeting has arrived or the attempt has failed.
    void finishGreeting(Endpoint endpoint) {
        Runnable next;
        synchronized (this) {
            EndpointState state = byEndpoint.get(endpoint);
            if (state == null) return;
            next = state.queue.poll();
            if (next == null) state.pendingGreetings--;
        }
        if (next != null) next.run();
    }
}
