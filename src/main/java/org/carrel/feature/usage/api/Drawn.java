package org.carrel.feature.usage.api;

import static org.carrel.domain.Require.require;

/// What was taken in some time.
/// @param cpuMillis        of one core
/// @param memoryMibSeconds one MiB for one second is 1
/// @param money            in millionths
public record Drawn(long cpuMillis, long memoryMibSeconds, long money) {
    public static final Drawn NOTHING = new Drawn(0, 0, 0);

    public Drawn {
        require(
                cpuMillis >= 0 && memoryMibSeconds >= 0 && money >= 0,
                "CPU time, memory usage and cost cannot be negative");
    }

    public Drawn plus(Drawn other) {
        return new Drawn(cpuMillis + other.cpuMillis, memoryMibSeconds + other.memoryMibSeconds, money + other.money);
    }

    /// Evenly over time: what falls on `part` of `whole`. Parts side by side add up to the whole, since each is
    /// the difference of two sums that were rounded alike.
    /// @param from  where the part begins, 0 to `whole`
    /// @param until where it ends, `from` to `whole`
    public Drawn part(long from, long until, long whole) {
        if (from == 0 && until == whole) return this;
        return new Drawn(
                share(cpuMillis, until, whole) - share(cpuMillis, from, whole),
                share(memoryMibSeconds, until, whole) - share(memoryMibSeconds, from, whole),
                share(money, until, whole) - share(money, from, whole));
    }

    private static long share(long amount, long part, long whole) {
        return Math.round((double) amount * part / whole);
    }
}
