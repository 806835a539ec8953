package org.carrel.feature.homes.api;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;

/// Reports the homes that continue from a replica, while their former node has not returned its newer files.
@FunctionalInterface
public interface Failovers {
    /// @param replicaTime changes on `from` after this time are missing in the home
    record Failover(NodeName from, Instant replicaTime) {}

    /// @param home the node that stores the home now
    /// @throws IOException if that node does not respond or keeps no replicas
    List<Failover> unreturned(Owner owner, NodeName home) throws IOException, InterruptedException;
}
