package org.carrel.session.placement;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// Limits how many of a gateway's placements query nodes at the same time. Further placements wait in FIFO order.
/// Without a limit, hundreds of concurrent queries to busy nodes would all time out and be retried.
///
/// The limit adapts like TCP's congestion window (additive increase, multiplicative decrease; RFC 5681). A timeout
/// halves the limit. A limit of N grows by one after N successes.
final class ConcurrencyLimiter {
    private final int maxLimit;
    private final Deque<Permit> waiting = new ArrayDeque<>();
    private double limit;
    private int active;
    /// The number of permits that were granted before the limit was last halved and are still held. While this
    /// number is above 0, a timeout does not halve the limit again.
    private int activeAtLastDecrease;

    /// @param maxLimit the upper bound for the limit, which must be at least 1
    ConcurrencyLimiter(int maxLimit) {
        this.maxLimit = maxLimit;
        this.limit = maxLimit;
    }

    /// Records that a placement's queries timed out.
    synchronized void onTimeout() {
        if (activeAtLastDecrease > 0) return;
        limit = Math.max(1, limit / 2);
        activeAtLastDecrease = active;
    }

    /// Records that a placement received its responses in time.
    synchronized void onSuccess() {
        limit = Math.min(maxLimit, limit + 1 / limit);
    }

    /// Returns the current concurrency limit.
    synchronized int limit() {
        return (int) limit;
    }

    private boolean hasCapacity() {
        return active < (int) limit;
    }

    /// One placement's permit, which may be held, queued or unused.
    final class Permit {
        private final Runnable onGranted;
        private boolean held;
        private boolean queued;

        private Permit(Runnable onGranted) {
            this.onGranted = onGranted;
        }

        /// Acquires the permit or joins the queue.
        /// @return true if the permit is now held. Otherwise, `onGranted` runs when the permit is granted
        boolean acquireOrEnqueue() {
            synchronized (ConcurrencyLimiter.this) {
                if (held || queued) return held;
                if (hasCapacity()) {
                    active++;
                    held = true;
                } else {
                    queued = true;
                    waiting.add(this);
                }
                return held;
            }
        }

        boolean isWaiting() {
            synchronized (ConcurrencyLimiter.this) {
                return queued;
            }
        }

        /// Releases the permit or leaves the queue. This is safe to call in any state.
        void release() {
            List<Permit> next = new ArrayList<>();
            synchronized (ConcurrencyLimiter.this) {
                if (queued) waiting.remove(this);
                queued = false;
                if (!held) return;
                held = false;
                active--;
                if (activeAtLastDecrease > 0) activeAtLastDecrease--;
                // More than one permit may be free if the limit has grown.
                while (hasCapacity() && !waiting.isEmpty()) {
                    Permit first = waiting.remove();
                    first.queued = false;
                    first.held = true;
                    active++;
                    next.add(first);
                }
            }
            next.forEach(permit -> permit.onGranted.run());
        }
    }

    /// @param onGranted called when a queued permit is granted, on the thread that released capacity
    Permit newPermit(Runnable onGranted) {
        return new Permit(onGranted);
    }
}
