package org.carrel.feature.homes.model;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;

/// A node that could take a home from a node that is being evacuated.
/// @param weight the node's capacity, at least 1
/// @param homes the number of homes on the node, including those that are on their way
/// @param hasFolder whether the node has a writable group folder of the user
/// @param hasFailed whether a move of this home to the node has failed
public record EvacuationTarget(
        NodeName node, long weight, int homes, boolean hasReplica, boolean hasFolder, boolean hasFailed) {
    /// Prefers the node with the replica, until that node has its share of all homes.
    /// @param remaining the number of homes that still need a destination, including this one
    public static Optional<NodeName> choose(List<EvacuationTarget> targets, int remaining) {
        long allHomes =
                remaining + targets.stream().mapToLong(EvacuationTarget::homes).sum();
        long allWeight = targets.stream().mapToLong(EvacuationTarget::weight).sum();
        return targets.stream()
                .min(Comparator.comparing((EvacuationTarget it) -> !it.hasFolder())
                        .thenComparing(EvacuationTarget::hasFailed)
                        .thenComparing(it -> it.homes() * allWeight >= allHomes * it.weight())
                        .thenComparing(it -> !it.hasReplica())
                        .thenComparingDouble(it -> (it.homes() + 1.0) / it.weight())
                        .thenComparing(it -> it.node().value()))
                .map(EvacuationTarget::node);
    }
}
