package org.carrel.domain.node;

import java.time.Duration;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.SessionId;

/// One measurement of a session, and the charge that follows from it.
/// @param expectedBytes the memory to keep for the session while it is awake; see [#withMargin]
/// @param cpuMillis the recent CPU use, in thousandths of a core
/// @param idleTime the time since the last input or work
public record MeasuredUse(
        SessionId id,
        Resources demand,
        Guarantees guarantees,
        MemoryUse memory,
        long expectedBytes,
        int cpuMillis,
        Phase phase,
        Duration idleTime) {
    private static final int MARGIN_PERCENT = 20;
    /// About this much of a notebook stays in memory while it sleeps.
    public static final long SLEEPER_BYTES = 16L << 20;

    public enum Phase {
        STAYS_AWAKE,
        MAY_SLEEP,
        /// The session counts as asleep, but its memory has not been moved to swap yet.
        FALLING_ASLEEP,
        ASLEEP
    }

    /// Adds room for growth to a session's recent peak. The margin ends at the demand, which is usually the limit.
    public static long withMargin(long peakBytes, Resources demand) {
        return roundUp(
                Math.max(peakBytes, Math.min(demand.memoryBytes(), peakBytes + peakBytes * MARGIN_PERCENT / 100)));
    }

    /// The CPU charge ends at the demand. Busy sessions share the cores, so two of them must not close the node.
    Resources chargeWhileAwake() {
        int cpu = Math.min(demand.cpuMillis(), Math.max(Estimates.MIN_CPU_MILLIS, cpuMillis));
        return new Resources(
                guarantees.cpu() ? demand.cpuMillis() : cpu,
                guarantees.memory() ? heldBytes() : expectedBytes,
                demand.gpus());
    }

    long residentBytes() {
        return roundUp(memory.residentBytes());
    }

    /// Returns the memory that RAM and swap together must have for this session.
    long heldBytes() {
        return memory.totalBytes() + unusedGuaranteeBytes();
    }

    long unusedGuaranteeBytes() {
        return guarantees.memory() ? Math.max(0, demand.memoryBytes() - memory.totalBytes()) : 0;
    }

    /// Rounds to whole MiB, so that the charge of a quiet session does not change with every measurement.
    private static long roundUp(long bytes) {
        return Math.ceilDiv(bytes, 1L << 20) << 20;
    }
}
