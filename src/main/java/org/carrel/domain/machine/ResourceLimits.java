package org.carrel.domain.machine;

import static org.carrel.domain.Require.require;

/// The limits that the kernel enforces for a session, where supported. A value of 0 means no limit.
/// @param cpuShare the session's CPU share under contention, in thousandths of a core. The session may also use idle
///     cores
/// @param cpuMillis the hard CPU limit, in thousandths of a core
/// @param memoryBytes the memory usage at which the session is killed
public record ResourceLimits(int cpuShare, int cpuMillis, long memoryBytes) {
    public static final ResourceLimits NONE = new ResourceLimits(0, 0, 0);

    public ResourceLimits {
        require(cpuShare >= 0 && cpuMillis >= 0 && memoryBytes >= 0, "resource limits cannot be negative");
    }
}
