package org.carrel.domain.node;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// Decides how background work, such as builds and runs, shares a node's memory with the sessions (docs/adr/0162).
/// @param uses the running workloads, oldest first
public record BackgroundPlan(Memory memory, List<Use> uses) {
    /// The memory that is kept free of other background work for a new workload. Sessions may still take it.
    static final long EXPECTED_BYTES = 1L << 30;
    /// After this time, a workload is expected to stay near its peak.
    static final Duration SETTLING_TIME = Duration.ofMinutes(1);
    /// A workload may always use this much, if necessary from the memory that is reserved for the system.
    static final long MIN_BYTES = 128L << 20;
    /// The charge changes in steps, because each change is published.
    private static final long CHARGE_STEP_BYTES = 16L << 20;

    /// @param usableBytes the RAM for sessions and background work together
    /// @param capacityBytes the part of that RAM that the node offers to sessions
    /// @param chargedBytes the charges of the sessions
    /// @param residentBytes the RAM that sessions and guests hold now. Unclaimed sessions do not count
    /// @param freeSwapBytes the swap space to which the kernel can move the sessions' memory
    public record Memory(
            long usableBytes, long capacityBytes, long chargedBytes, long residentBytes, long freeSwapBytes) {
        public static final Memory UNLIMITED = new Memory(Long.MAX_VALUE, 0, 0, 0, 0);
    }

    /// The measured memory of one workload.
    public record Use(long bytes, long peakBytes, Duration age) {
        private long expectedBytes() {
            return age.compareTo(SETTLING_TIME) < 0 ? Math.max(peakBytes, EXPECTED_BYTES) : peakBytes;
        }
    }

    public BackgroundPlan {
        uses = List.copyOf(uses);
    }

    /// One workload can always run, so that a full node still makes progress.
    public boolean admitsAnother() {
        long expected = uses.stream().mapToLong(Use::expectedBytes).sum() + EXPECTED_BYTES;
        return uses.isEmpty() || Math.max(memory.chargedBytes, memory.residentBytes) + expected <= memory.usableBytes;
    }

    /// Returns the memory limit for a process that starts now. It ignores the other workloads, which may end first.
    public long limitBytes(long configuredBytes) {
        return Math.min(configuredBytes, Math.max(MIN_BYTES, availableBytes()));
    }

    /// When memory runs out, the largest workload must stop before the kernel chooses a session.
    public boolean mustStop(int index) {
        List<Long> sizes = uses.stream().map(Use::bytes).toList();
        return usedBytes() > availableBytes()
                && sizes.get(index) > MIN_BYTES
                && index == sizes.lastIndexOf(Collections.max(sizes));
    }

    /// Returns what counts against the node's capacity. Memory that is not offered to sessions is used first.
    public long chargeBytes() {
        long spare = Math.max(0, memory.usableBytes - memory.capacityBytes);
        return Math.max(0, usedBytes() - spare) / CHARGE_STEP_BYTES * CHARGE_STEP_BYTES;
    }

    /// Swap helps only as far as the sessions have memory to move there.
    private long availableBytes() {
        return memory.usableBytes - Math.max(0, memory.residentBytes - memory.freeSwapBytes);
    }

    private long usedBytes() {
        return uses.stream().mapToLong(Use::bytes).sum();
    }
}
