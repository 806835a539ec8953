package org.carrel.feature.homes.api;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;

/// Finds the replicas of home directories.
@FunctionalInterface
public interface ReplicaLocator {
    record Location(NodeName node, Instant at) {}

    /// Returns the user's newest replica on a node that responds.
    Optional<Location> newest(Owner user) throws InterruptedException;
}
