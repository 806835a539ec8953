package org.carrel.session.agent.monitor;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.carrel.launch.Usage;

/// Holds the recent CPU and memory samples of one session. This class is not thread-safe.
final class UsageHistory {
    static final int MAX_SAMPLES = 60;

    private final Deque<Double> cpu = new ArrayDeque<>();
    private final Deque<Long> memory = new ArrayDeque<>();
    private long lastNanos;
    private long discountNanos;
    private long lastCpuNanos = -1;

    /// @param nanos the time of the sample, from a monotonic clock
    void add(Usage usage, long nanos) {
        if (lastCpuNanos >= 0 && nanos > lastNanos) {
            double percent = 100.0 * Math.max(0, usage.cpuNanos() - lastCpuNanos - discountNanos) / (nanos - lastNanos);
            push(cpu, percent);
        }
        push(memory, usage.pssBytes());
        lastCpuNanos = Math.max(lastCpuNanos, usage.cpuNanos());
        lastNanos = nanos;
    }

    /// Leaves this much CPU time out of the next sample.
    void discount(long cpuNanos) {
        discountNanos = cpuNanos;
    }

    /// Repeats the latest sample for a round in which the session was not measured.
    void repeat() {
        if (!cpu.isEmpty()) push(cpu, cpu.getLast());
        push(memory, memory.getLast());
    }

    /// Returns whether CPU usage is known. Calculating it requires at least two samples.
    boolean hasCpuRate() {
        return !cpu.isEmpty();
    }

    double cpuPercent() {
        return cpu.isEmpty() ? 0 : cpu.getLast();
    }

    List<Double> cpuHistory() {
        return List.copyOf(cpu);
    }

    List<Long> memoryHistory() {
        return List.copyOf(memory);
    }

    private static <T> void push(Deque<T> deque, T value) {
        deque.addLast(value);
        if (deque.size() > MAX_SAMPLES) deque.removeFirst();
    }
}
