package org.carrel.gateway.io;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// Batches the I/O events of one event loop while that loop serves many clients (docs/adr/0055). The idea is the same
/// as interrupt coalescing in a network card.
///
/// Without batching, a busy loop wakes up for every two or three messages. It wakes the process that receives the
/// messages just as often. These wake-ups cost more than the messages themselves, so a busy loop polls only once every
/// `POLL_INTERVAL_NANOS`.
///
/// A loop with few clients never adds a delay, even if those clients send fast.
public final class CoalescingSelectStrategy implements SelectStrategy {
    /// The minimum time between polls on a busy loop. The kernel adds about 50 µs to each sleep.
    static final long POLL_INTERVAL_NANOS = TimeUnit.MICROSECONDS.toNanos(200);
    /// The length of the time window in which the event loop counts its clients. The count determines whether the
    /// loop is treated as busy in the next window.
    static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /// The loop is busy if this many of the 64 bits in `clients` are set, which corresponds to about 30 clients.
    private static final int BUSY_THRESHOLD = 24;

    private final LongSupplier nanoTime;
    private final LongConsumer sleep;
    /// A bit set of the clients served in this window, indexed by hash.
    private long clients;
    private long windowStart;
    private long lastPoll;
    private boolean busy;

    public CoalescingSelectStrategy() {
        this(System::nanoTime, LockSupport::parkNanos);
    }

    CoalescingSelectStrategy(LongSupplier nanoTime, LongConsumer sleep) {
        this.nanoTime = nanoTime;
        this.sleep = sleep;
        this.windowStart = nanoTime.getAsLong();
    }

    /// @param client the hash code of the client's connection
    public void recordServed(int client) {
        clients |= 1L << client;
    }

    /// Netty calls this method before each poll for events.
    @Override
    public int calculateStrategy(IntSupplier selectNow, boolean hasTasks) throws Exception {
        if (hasTasks) return selectNow.get();
        long now = nanoTime.getAsLong();
        if (now - windowStart >= WINDOW_NANOS) {
            busy = Long.bitCount(clients) >= BUSY_THRESHOLD && now - windowStart < 2 * WINDOW_NANOS;
            clients = 0;
            windowStart = now;
        }
        long delay = lastPoll + POLL_INTERVAL_NANOS - now;
        if (busy && delay > 0) {
            sleep.accept(delay);
            now = nanoTime.getAsLong();
        }
        lastPoll = now;
        return SELECT;
    }
}
