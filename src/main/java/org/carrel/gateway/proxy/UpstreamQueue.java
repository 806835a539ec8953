package org.carrel.gateway.proxy;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.carrel.gateway.context.EventLoopContext;

/// Queues the HTTP/2 streams of one lease until they get a connection to their session.
///
/// A browser requests all files of a page at once, but many apps have one thread and a backlog of five connections. The
/// queue therefore reuses idle connections and opens only `BURST` new ones at a time, as browsers do with HTTP/1.1. A
/// new connection counts toward `BURST` until its response arrives, but for at most `PAUSE_MILLIS`. This time limit
/// keeps slow responses from blocking the queue.
///
/// The number of open streams limits the queue's length. The response timeout limits each stream's wait.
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
    /// The connections that were opened within the last `PAUSE_MILLIS` and have no response yet. There are at most
    /// `BURST` entries.
    private final Deque<Dial> recentDials = new ArrayDeque<>();
    /// The number of connections that the queue may open beyond `BURST`. The number increases when a slow response
    /// ends while requests are queued.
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

    /// Requeues a request because the app could not accept its connection. The queue then opens no connections for
    /// up to `PAUSE_MILLIS`, or until the app responds to another request.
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

    /// Processes the queue in a later task. The queued requests cannot be sent immediately, because the caller is
    /// still using the event loop's shared buffers.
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
