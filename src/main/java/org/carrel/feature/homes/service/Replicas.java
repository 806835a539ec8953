package org.carrel.feature.homes.service;

import java.util.List;
import java.util.Map;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeDesk.Answer;
import org.carrel.feature.homes.service.ReplicaDesk.Replica;
import org.carrel.feature.homes.service.ReplicaDesk.Returned;

/// The replicas of users' homes on all machines that answer. May block for some seconds.
public interface Replicas {
    /// @param node that keeps it
    record Kept(NodeName node, Replica replica) {}

    /// @param kept     the newest of each user first
    /// @param returned files that came back from a machine that had been silent
    record All(Map<Owner, List<Kept>> kept, Map<Owner, Returned> returned) {}

    All all() throws InterruptedException;

    /// The newest replica becomes the home, where the home's machine is out of reach.
    Answer<Kept> restore(Owner user) throws InterruptedException;
}
