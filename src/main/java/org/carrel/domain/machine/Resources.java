package org.carrel.domain.machine;

import static org.carrel.domain.Require.require;

/// An amount of resources that a session requires or that a node offers.
/// @param cpuMillis CPU in thousandths of a core, at least 0
/// @param memoryBytes resident memory in bytes, at least 0
/// @param gpus the number of whole GPUs, at least 0
public record Resources(int cpuMillis, long memoryBytes, int gpus) {
    public static final Resources NONE = new Resources(0, 0);

    public Resources {
        require(cpuMillis >= 0 && memoryBytes >= 0 && gpus >= 0, "CPU, memory and GPU amounts cannot be negative");
    }

    public Resources(int cpuMillis, long memoryBytes) {
        this(cpuMillis, memoryBytes, 0);
    }

    public boolean fitsIn(Resources free) {
        return cpuMillis <= free.cpuMillis && memoryBytes <= free.memoryBytes && gpus <= free.gpus;
    }

    public Resources plus(Resources other) {
        return new Resources(cpuMillis + other.cpuMillis, memoryBytes + other.memoryBytes, gpus + other.gpus);
    }

    /// Scales memory and CPU to the given percentage. The number of GPUs is unchanged, because a GPU cannot be
    /// divided.
    public Resources scaleToPercent(int percent) {
        return new Resources(cpuMillis * percent / 100, memoryBytes * percent / 100, gpus);
    }

    /// Subtracts `taken` from these resources. No amount drops below zero.
    public Resources minus(Resources taken) {
        return new Resources(
                Math.max(0, cpuMillis - taken.cpuMillis),
                Math.max(0, memoryBytes - taken.memoryBytes),
                Math.max(0, gpus - taken.gpus));
    }
}
