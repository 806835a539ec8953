package org.carrel.feature.pools.inside;

/// Reports the current activity of a pool machine.
public interface MachineLoad {
    /// Returns the CPU usage since the previous call, as a percentage of one core.
    double cpuPercent();

    /// Returns the number of open connections to the given local port.
    int connections(int port);

    /// Returns whether the cloud provider will reclaim the machine within minutes.
    default boolean isBeingReclaimed() {
        return false;
    }
}
