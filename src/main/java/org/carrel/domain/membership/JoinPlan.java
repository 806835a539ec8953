package org.carrel.domain.membership;

import java.util.List;

/// The next step of cluster formation: the candidates to probe, and the change to make to this node's membership.
public record JoinPlan(List<Candidate> toProbe, Move move) {
    public JoinPlan {
        toProbe = List.copyOf(toProbe);
    }

    public sealed interface Move {
        /// @param reason a phrase that completes the sentence "waiting for …"
        record Wait(String reason) implements Move {}

        /// Joins an existing cluster.
        /// @param address the membership address of a member
        /// @param island the island to which that member belongs
        record Join(String address, Island island) implements Move {}

        /// Creates a new cluster with this node as its only member.
        record CreateCluster() implements Move {}

        /// The node is already a member and needs to do nothing.
        record Stay() implements Move {}

        /// Leaves the current island and joins another island. Only the node's membership is restarted.
        record Merge(String address, Island island) implements Move {}
    }
}
