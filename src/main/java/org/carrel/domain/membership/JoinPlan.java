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
        /// @param address the membership address of a node in that cluster
        /// @param island the cluster as that node sees it
        record Join(String address, Island island) implements Move {}

        /// Creates a new cluster with this node as its only member.
        record CreateCluster() implements Move {}

        /// The node is already in a cluster and needs to do nothing.
        record Stay() implements Move {}

        /// The node leaves its current cluster and joins another one. The Carrel process keeps running.
        record Merge(String address, Island island) implements Move {}
    }
}
