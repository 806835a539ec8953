package org.carrel.feature.homes.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;

/// Limits the resources that home replication uses on a node.
/// @param interval the interval between replications of a home that is in use
/// @param bytesPerSecond the maximum bandwidth of a transfer to this node
/// @param freePercent the percentage of the disk that must stay free, 0 to 100
/// @param limitsSnapshots whether a home keeps fewer snapshots if they would exceed `MAX_SNAPSHOT_BYTES`
public record ReplicaLimits(Duration interval, long bytesPerSecond, int freePercent, boolean limitsSnapshots) {
    public static final long MAX_SNAPSHOT_BYTES = 512 << 20;
    public static final ReplicaLimits DEFAULT = new ReplicaLimits(Duration.ofMinutes(3), 20 << 20, 20);

    public ReplicaLimits {
        require(
                interval.isPositive() && bytesPerSecond > 0,
                "the replication interval and bandwidth must be greater than 0");
        require(
                freePercent >= 0 && freePercent <= 100,
                "the minimum free disk space must be between 0 and 100 percent");
    }

    public ReplicaLimits(Duration interval, long bytesPerSecond, int freePercent) {
        this(interval, bytesPerSecond, freePercent, true);
    }
}
