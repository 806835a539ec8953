package org.carrel.domain.machine;

import static org.carrel.domain.Require.require;

/// What a session asks of a node, or what a node has to give.
/// @param cpuMillis   thousandths of one core, at least 0
/// @param memoryBytes bytes of resident memory, at least 0
/// @param gpus        graphics processors, whole ones, at least 0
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

    /// Of memory and cores; a GPU has no parts.
    public Resources part(int percent) {
        return new Resources(cpuMillis * percent / 100, memoryBytes * percent / 100, gpus);
    }

    /// What is left when `taken` is taken away; never below nothing.
    public Resources minus(Resources taken) {
        return new Resources(
                Math.max(0, cpuMillis - taken.cpuMillis),
                Math.max(0, memoryBytes - taken.memoryBytes),
                Math.max(0, gpus - taken.gpus));
    }
}
