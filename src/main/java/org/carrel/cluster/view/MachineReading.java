package org.carrel.cluster.view;

/// The measured usage of a node's whole machine.
/// @param cpuPercent the CPU usage since the previous reading, from 0 to 100; 0 for the first reading
public record MachineReading(double cpuPercent, long memoryUsedBytes, long memoryTotalBytes, double load1) {
    public static final MachineReading NONE = new MachineReading(0, 0, 0, 0);
}
