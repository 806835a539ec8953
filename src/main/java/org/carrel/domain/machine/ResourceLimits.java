package org.carrel.domain.machine;

import static org.carrel.domain.Require.require;

/// The limits that the kernel enforces for a session, where supported. A value of 0 means no limit.
/// @param cpuShare the session's CPU share under contention, in thousandths of a core. The session may also use idle
///     cores
/// @param cpuMillis the hard CPU limit, in thousandths of a core
/// @param memoryBytes the memory usage, including swap, at which the session is killed
/// @param capBytes the limit on the resident memory of all of the node's sessions together (docs/adr/0098)
/// @param guaranteedBytes the memory up to which the session is spared when the sessions reach `capBytes`
public record ResourceLimits(int cpuShare, int cpuMillis, long memoryBytes, long capBytes, long guaranteedBytes) {
    public static final ResourceLimits NONE = new ResourceLimits(0, 0, 0);

    public ResourceLimits {
        require(
                cpuShare >= 0 && cpuMillis >= 0 && memoryBytes >= 0 && capBytes >= 0 && guaranteedBytes >= 0,
                "resource limits cannot be negative");
    }

    /// Creates the limits of a workload that runs outside the cap.
    public ResourceLimits(int cpuShare, int cpuMillis, long memoryBytes) {
        this(cpuShare, cpuMillis, memoryBytes, 0, 0);
    }

    public ResourceLimits underCap(long cap, long guaranteed) {
        return new ResourceLimits(cpuShare, cpuMillis, memoryBytes, cap, guaranteed);
    }

    public boolean isCapped() {
        return capBytes > 0;
    }
}
