package org.carrel.base;

import java.time.Duration;

/// What a [Loop] waits for before its next round.
public sealed interface Trigger {
    Trigger NOW = new Event(() -> true);
    /// Waits for [Loop#request], without a thread or a timer.
    Trigger REQUEST = new Requested();
    /// Closes the loop.
    Trigger END = new Event(() -> false);

    /// Waits for the next multiple of the interval (see [Cadence]), or for a request.
    static Trigger cadence(Duration interval) {
        return new Timeout(interval, true, Duration.ZERO);
    }

    /// Waits for the delay, or for a request.
    static Trigger after(Duration delay) {
        return new Timeout(delay, false, Duration.ZERO);
    }

    /// Waits for the whole delay, even if a round is requested.
    static Trigger pause(Duration delay) {
        return event(() -> Thread.sleep(delay));
    }

    /// Waits until `wait` returns, even if a round is requested.
    static Trigger event(Threads.Work wait) {
        return new Event(() -> {
            wait.run();
            return true;
        });
    }

    record Requested() implements Trigger {}

    /// @param minPause the part of the delay that a request cannot skip
    record Timeout(Duration delay, boolean followsCadence, Duration minPause) implements Trigger {}

    record Event(Source source) implements Trigger {}

    interface Source {
        /// @return false if no more events can arrive, which closes the loop
        boolean await() throws InterruptedException;
    }
}
