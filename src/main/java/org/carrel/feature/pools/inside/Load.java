package org.carrel.feature.pools.inside;

/// What a machine does just now.
public interface Load {
    /// of one core, since the last time this was asked
    double cpuPercent();

    /// @return open connections to that port of its own
    int connections(int port);

    /// The engine takes the machine back within minutes.
    default boolean isDoomed() {
        return false;
    }
}
