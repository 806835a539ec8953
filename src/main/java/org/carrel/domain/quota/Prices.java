package org.carrel.domain.quota;

import static org.carrel.domain.Require.require;

import org.carrel.domain.machine.Resources;

/// The prices of sessions on the organization's own machines, in millionths of the currency unit. They do not apply to
/// cloud instances, whose price comes from the pool's engine.
/// @param coreHour the price of using one core for an hour
/// @param gibHour the price of using one GiB of memory for an hour
public record Prices(long coreHour, long gibHour) {
    public static final Prices NONE = new Prices(0, 0);

    public Prices {
        require(coreHour >= 0 && gibHour >= 0, "a price cannot be negative");
    }

    /// Returns the cost of using these resources for one hour.
    public long perHour(Resources used) {
        return cost(used.cpuMillis() * 3600L, (used.memoryBytes() >> 20) * 3600);
    }

    public long cost(long cpuMillis, long memoryMibSeconds) {
        return Math.round(cpuMillis / 3.6e6 * coreHour + memoryMibSeconds / (3600.0 * 1024) * gibHour);
    }
}
