package org.carrel.gateway;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// Lets events gather while an event loop serves a crowd, as a network card does with its interrupts (docs/adr/0055).
///
/// A loop that keeps up with dense traffic is woken for every two or three messages, and wakes the other side as often;
/// that costs more than the messages do. So it then looks for events only once in a `TURN`. Whoever has the loop nearly
/// to themselves never waits, however quickly they talk. Belongs to one event loop.
final class Coalescing implements SelectStrategy {
    /// The kernel adds 50 µs or so to a sleep.
    static final long TURN_NANOS = TimeUnit.MICROSECONDS.toNanos(200);
    /// Clients are counted for this long; what was found holds as long again.
    static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /// Of the 64 bits of `clients`: about 30 clients.
    private static final int CROWD = 24;

    private final LongSupplier nanoTime;
    private final LongConsumer sleep;
    /// a bit for each that was served in this window, by its hash
    private long clients;
    private long windowBegun;
    private long turnBegun;
    private boolean crowded;

    Coalescing() {
        this(System::nanoTime, LockSupport::parkNanos);
    }

    Coalescing(LongSupplier nanoTime, LongConsumer sleep) {
        this.nanoTime = nanoTime;
        this.sleep = sleep;
        this.windowBegun = nanoTime.getAsLong();
    }

    /// @param client the hash of its connection
    void served(int client) {
        clients |= 1L << client;
    }

    /// Asked before each look for events.
    @Override
    public int calculateStrategy(IntSupplier lookNow, boolean hasTasks) throws Exception {
        if (hasTasks) return lookNow.get();
        long now = nanoTime.getAsLong();
        if (now - windowBegun >= WINDOW_NANOS) {
            crowded = Long.bitCount(clients) >= CROWD && now - windowBegun < 2 * WINDOW_NANOS;
            clients = 0;
            windowBegun = now;
        }
        long early = turnBegun + TURN_NANOS - now;
        if (crowded && early > 0) {
            sleep.accept(early);
            now = nanoTime.getAsLong();
        }
        turnBegun = now;
        return SELECT;
    }
}
