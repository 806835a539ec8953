package org.carrel.gateway;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/// Queues the HTTP/2 streams of one lease until they get a connection to their session.
///
/// A browser requests all files of a page at once, but many apps have one thread and a backlog of five connections.
/// Connections are therefore opened `BURST` at a time, as browsers do with HTTP/1.1. Another connection is opened when
/// one of these gets its response, or after `PAUSE_MILLIS`, so that slow responses do not block the queue. Idle
/// connections are reused in the meantime.
///
/// The queue's length is bounded by the number of open streams. Each stream waits at most as long as it would wait for
/// a response.
final class UpstreamQueue {
    private static final int BURST = 6;
    private static final long PAUSE_MILLIS = 100;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);

    /// A request that needs a connection.
    interface Waiter {
        /// Sends the request on an idle connection.
        /// @return false if no connection is idle
        boolean sendOnIdle();

        /// Whether the lease allows another connection.
        boolean findsRoom();

        void dialInTurn();
    }

    private record Dial(Waiter by, long at) {}

    private final EventLoopContext loop;
    private final Deque<Waiter> waiting = new ArrayDeque<>();
    /// The connections opened within the last `PAUSE_MILLIS` that have no response yet, at most `BURST`.
    private final Deque<Dial> recentDials = new ArrayDeque<>();
    /// The number of slow responses that ended while requests were queued. Each allows one more connection to be
    /// opened.
    private int freed;
    private boolean isOverloaded;
    private boolean waking;
    private boolean isPauseScheduled;

    UpstreamQueue(EventLoopContext loop) {
        this.loop = loop;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void enqueue(Waiter waiter) {
        waiting.addLast(waiter);
        wakeSoon();
    }

    /// Requeues a request whose connection the app could not accept. No connection is opened until the pause ends
    /// or a response arrives.
    void requeue(Waiter waiter) {
        recentDials.removeIf(dial -> dial.by == waiter);
        waiting.addFirst(waiter);
        isOverloaded = true;
        wakeSoon();
    }

    void remove(Waiter waiter) {
        waiting.remove(waiter);
    }

    /// Records that an exchange has ended.
    /// @param dialled whether this queue opened a connection for the exchange
    void ended(Waiter exchange, boolean dialled) {
        if (dialled && !recentDials.removeIf(dial -> dial.by == exchange) && !waiting.isEmpty()) freed++;
        isOverloaded = false;
        wakeSoon();
    }

    /// Processes the queue in a later task, because the caller is still using the event loop's shared buffers.
    void wakeSoon() {
        if (!waking && !waiting.isEmpty()) waking = loop.run(this::wake);
    }

    private void wake() {
        waking = false;
        long now = System.nanoTime();
        recentDials.removeIf(dial -> now - dial.at >= PAUSE_NANOS);
        while (!waiting.isEmpty()) {
            Waiter first = waiting.removeFirst();
            if (first.sendOnIdle() || dial(first, now)) continue;
            waiting.addFirst(first);
            if (!isPauseScheduled) loop.executor.schedule(this::endPause, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            isPauseScheduled = true;
            return;
        }
        freed = 0;
    }

    private boolean dial(Waiter first, long now) {
        if (isOverloaded || recentDials.size() == BURST && freed == 0 || !first.findsRoom()) return false;
        if (recentDials.size() < BURST) recentDials.addLast(new Dial(first, now));
        else freed--;
        first.dialInTurn();
        return true;
    }

    private void endPause() {
        isPauseScheduled = false;
        isOverloaded = false;
        wake();
    }
}
