package org.carrel.feature.homes.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;

/// What replicas of users' homes may take of a machine.
/// @param every          how long after the last one a replica of a home in use is renewed
/// @param bytesPerSecond most that a transfer to this machine takes
/// @param freePercent    of the disk stays free, 0 to 100
public record ReplicaLimits(Duration every, long bytesPerSecond, int freePercent) {
    public static final ReplicaLimits USUAL = new ReplicaLimits(Duration.ofMinutes(3), 20 << 20, 20);

    public ReplicaLimits {
        require(
                every.isPositive() && bytesPerSecond > 0,
                "the replication interval and bandwidth must be greater than 0");
        require(
                freePercent >= 0 && freePercent <= 100,
                "the minimum free disk space must be between 0 and 100 percent");
    }
}
