package org.carrel.base.simulation;

import java.util.PriorityQueue;

/// The simulation's event queue and clock. Events run in time order, and simultaneous events run in the order in which
/// they were scheduled.
public final class SimulationScheduler {
    private record ScheduledEvent(long time, long sequence, Runnable action) implements Comparable<ScheduledEvent> {
        @Override
        public int compareTo(ScheduledEvent other) {
            return time != other.time ? Long.compare(time, other.time) : Long.compare(sequence, other.sequence);
        }
    }

    private final PriorityQueue<ScheduledEvent> queue = new PriorityQueue<>();
    private long now;
    private long sequence;

    /// Returns the true time in microseconds since the start. Simulated nodes cannot see this clock.
    public long now() {
        return now;
    }

    public void scheduleAt(long time, Runnable action) {
        queue.add(new ScheduledEvent(Math.max(time, now), sequence++, action));
    }

    public void scheduleAfter(long delay, Runnable action) {
        scheduleAt(now + delay, action);
    }

    /// Runs the next event. Returns false if no event is due by `end`.
    public boolean step(long end) {
        ScheduledEvent due = queue.peek();
        if (due == null || due.time() > end) return false;
        queue.remove();
        now = due.time();
        due.action().run();
        return true;
    }
}
