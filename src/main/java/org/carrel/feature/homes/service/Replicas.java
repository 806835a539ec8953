package org.carrel.feature.homes.service;

import java.util.List;
import java.util.Map;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.feature.homes.service.ReplicaService.Replica;
import org.carrel.feature.homes.service.ReplicaService.Returned;

/// Lists and restores the replicas of home directories on all responding nodes. Calls may block for several seconds.
public interface Replicas {
    /// @param node the node that stores the replica
    record LocatedReplica(NodeName node, Replica replica) {}

    /// @param kept each user's replicas, newest first
    /// @param returned the files that were returned by a previously unreachable node
    /// @param silent the nodes that did not respond
    record Listing(Map<Owner, List<LocatedReplica>> kept, Map<Owner, Returned> returned, List<String> silent) {}

    Listing all() throws InterruptedException;

    /// Like `all`, but asks the nodes about one user only.
    Listing of(Owner user) throws InterruptedException;

    /// If the user's home node is unreachable, makes the newest replica the new home directory.
    Answer<LocatedReplica> restore(Owner user) throws InterruptedException;
}
