package org.carrel.gateway;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/// Where the streams of HTTP/2 wait for a connection to their session. A browser asks for all the files of a page at
/// once, and many a workload has one thread and a queue of five for connections. So they are opened `BURST` at a time,
/// as browsers do in HTTP/1.1: another one when one of these has had its answer, or none for `PAUSE_MILLIS`, so that
/// slow answers hold up no others. Those that are free again are used meanwhile.
///
/// As long as the streams that are open; each waits as long as it would for an answer. Belongs to one lease.
final class UpstreamLine {
    private static final int BURST = 6;
    private static final long PAUSE_MILLIS = 100;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);

    /// A request that wants a connection.
    interface Waiter {
        /// @return whether it has taken one that was idle
        boolean sendOnIdle();

        /// Whether the lease allows another connection.
        boolean findsRoom();

        void dialInTurn();
    }

    private record Dial(Waiter by, long at) {}

    private final Loop loop;
    private final Deque<Waiter> waiting = new ArrayDeque<>();
    /// those of the last `PAUSE_MILLIS` that have had no answer; at most `BURST`
    private final Deque<Dial> young = new ArrayDeque<>();
    /// slow answers that have ended while others wait, who may dial in their stead
    private int freed;
    private boolean crowded;
    private boolean waking;
    private boolean timed;

    UpstreamLine(Loop loop) {
        this.loop = loop;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void join(Waiter waiter) {
        waiting.addLast(waiter);
        wakeSoon();
    }

    /// The workload had no room for its connection: nobody dials before a pause is over or an answer has come.
    void rejoin(Waiter waiter) {
        young.removeIf(dial -> dial.by == waiter);
        waiting.addFirst(waiter);
        crowded = true;
        wakeSoon();
    }

    void leave(Waiter waiter) {
        waiting.remove(waiter);
    }

    /// An exchange has ended.
    /// @param dialled on a connection that was opened in its turn
    void ended(Waiter exchange, boolean dialled) {
        if (dialled && !young.removeIf(dial -> dial.by == exchange) && !waiting.isEmpty()) freed++;
        crowded = false;
        wakeSoon();
    }

    /// Not at once: whoever makes room is in the middle of using the loop's buffers.
    void wakeSoon() {
        if (!waking && !waiting.isEmpty()) waking = loop.run(this::wake);
    }

    private void wake() {
        waking = false;
        long now = System.nanoTime();
        young.removeIf(dial -> now - dial.at >= PAUSE_NANOS);
        while (!waiting.isEmpty()) {
            Waiter first = waiting.removeFirst();
            if (first.sendOnIdle() || dial(first, now)) continue;
            waiting.addFirst(first);
            if (!timed) loop.executor.schedule(this::paused, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            timed = true;
            return;
        }
        freed = 0;
    }

    private boolean dial(Waiter first, long now) {
        if (crowded || young.size() == BURST && freed == 0 || !first.findsRoom()) return false;
        if (young.size() < BURST) young.addLast(new Dial(first, now));
        else freed--;
        first.dialInTurn();
        return true;
    }

    private void paused() {
        timed = false;
        crowded = false;
        wake();
    }
}
