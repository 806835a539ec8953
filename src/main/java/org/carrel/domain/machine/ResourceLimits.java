package org.carrel.domain.machine;

import static org.carrel.domain.Require.require;

/// What the kernel holds a session to, where it can; 0 is no limit.
/// @param cpuShare    thousandths of a core that it gets when others want the machine too; of idle cores it may take
/// more
/// @param cpuMillis   thousandths of a core that it never gets more of
/// @param memoryBytes at which it is ended
public record ResourceLimits(int cpuShare, int cpuMillis, long memoryBytes) {
    public static final ResourceLimits NONE = new ResourceLimits(0, 0, 0);

    public ResourceLimits {
        require(cpuShare >= 0 && cpuMillis >= 0 && memoryBytes >= 0, "resource limits cannot be negative");
    }
}
