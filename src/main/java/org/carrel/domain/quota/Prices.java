package org.carrel.domain.quota;

import static org.carrel.domain.Require.require;

import org.carrel.domain.machine.Resources;
import org.carrel.feature.usage.api.Drawn;

/// What sessions on machines of one's own cost, in millionths. Rented machines cost what their engine takes.
/// @param coreHour one core computing for an hour
/// @param gibHour  one GiB of memory in use for an hour
public record Prices(long coreHour, long gibHour) {
    public static final Prices NONE = new Prices(0, 0);

    public Prices {
        require(coreHour >= 0 && gibHour >= 0, "a price cannot be negative");
    }

    /// With what was taken since, at these prices; what was there keeps its own. Small pieces cost as much as the
    /// whole: each is the difference of two sums that were rounded alike.
    public Drawn more(Drawn before, long cpuMillis, long memoryMibSeconds) {
        long cpu = before.cpuMillis() + cpuMillis;
        long memory = before.memoryMibSeconds() + memoryMibSeconds;
        long added = of(cpu, memory) - of(before.cpuMillis(), before.memoryMibSeconds());
        return new Drawn(cpu, memory, before.money() + added);
    }

    /// Of a session that uses all this for an hour.
    public long perHour(Resources used) {
        return of(used.cpuMillis() * 3600L, (used.memoryBytes() >> 20) * 3600);
    }

    private long of(long cpuMillis, long memoryMibSeconds) {
        return Math.round(cpuMillis / 3.6e6 * coreHour + memoryMibSeconds / (3600.0 * 1024) * gibHour);
    }
}
