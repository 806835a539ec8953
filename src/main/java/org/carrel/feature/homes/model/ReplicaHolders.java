package org.carrel.feature.homes.model;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.RendezvousHash;
import org.carrel.domain.user.Owner;

/// Selects the node that stores the replica of a home directory. A replica stays on its current node as long as
/// possible. For a new replica, the nodes with free space are ranked by rendezvous hashing of the user name.
public final class ReplicaHolders {
    private ReplicaHolders() {}

    /// A node that could store the replica. The home node is never a candidate.
    /// @param isResponding whether the node just responded. If an unresponsive candidate has the replica, no other
    ///     node is selected
    /// @param hasRoom whether the node has space for new replicas
    /// @param replicaTime the time of the replica that the node stores, if any
    public record Candidate(NodeName node, boolean isResponding, boolean hasRoom, Optional<Instant> replicaTime) {}

    /// Returns the node for the replica, or empty if no node can accept it now.
    public static Optional<NodeName> choose(Owner user, List<Candidate> others) {
        Optional<Candidate> present = others.stream()
                .filter(other -> other.replicaTime().isPresent() && (other.hasRoom() || !other.isResponding()))
                .max(Comparator.comparing(other -> other.replicaTime().orElseThrow()));
        if (present.isPresent()) return present.filter(Candidate::isResponding).map(Candidate::node);
        return RendezvousHash.order(
                        List.of("replica", user.value()),
                        others.stream()
                                .filter(other -> other.isResponding() && other.hasRoom())
                                .map(other -> new RendezvousHash.WeightedNode(other.node(), 1))
                                .toList())
                .stream()
                .findFirst();
    }
}
