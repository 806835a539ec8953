package org.carrel.feature.usage.api;

import static org.carrel.domain.Require.require;

import org.carrel.domain.quota.Prices;

/// The CPU time, memory and money consumed during a period.
/// @param cpuMillis the CPU time, in milliseconds of one core
/// @param memoryMibSeconds the memory usage in MiB, multiplied by its duration in seconds
/// @param money the cost, in millionths of the currency unit
public record ResourceConsumption(long cpuMillis, long memoryMibSeconds, long money) {
    public static final ResourceConsumption NOTHING = new ResourceConsumption(0, 0, 0);

    public ResourceConsumption {
        require(
                cpuMillis >= 0 && memoryMibSeconds >= 0 && money >= 0,
                "CPU time, memory usage and cost cannot be negative");
    }

    public ResourceConsumption plus(ResourceConsumption other) {
        return new ResourceConsumption(
                cpuMillis + other.cpuMillis, memoryMibSeconds + other.memoryMibSeconds, money + other.money);
    }

    /// Adds new consumption at these prices, without repricing the earlier consumption. Rounding errors do not
    /// accumulate, because each increment is the difference of two rounded totals.
    public ResourceConsumption plus(long moreCpuMillis, long moreMibSeconds, Prices prices) {
        long cpu = cpuMillis + moreCpuMillis;
        long memory = memoryMibSeconds + moreMibSeconds;
        return new ResourceConsumption(
                cpu, memory, money + prices.cost(cpu, memory) - prices.cost(cpuMillis, memoryMibSeconds));
    }

    /// Returns the consumption during part of a period, assuming a constant rate. The method rounds the cumulative
    /// consumption at `from` and at `until`, and then subtracts. Rounding errors thus cancel out, and adjacent
    /// parts add up to the exact total.
    /// @param from the start of the part, between 0 and `whole`
    /// @param until the end of the part, between `from` and `whole`
    /// @param whole the length of the period
    public ResourceConsumption part(long from, long until, long whole) {
        if (from == 0 && until == whole) return this;
        return new ResourceConsumption(
                share(cpuMillis, until, whole) - share(cpuMillis, from, whole),
                share(memoryMibSeconds, until, whole) - share(memoryMibSeconds, from, whole),
                share(money, until, whole) - share(money, from, whole));
    }

    private static long share(long amount, long part, long whole) {
        return Math.round((double) amount * part / whole);
    }
}
