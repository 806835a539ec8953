package org.carrel.domain.placement;

import static org.carrel.domain.Require.require;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;

/// How a service gets from the copies it has to the copies it is to have, at most one on a node.
/// @param missing    copies that are to be started
/// @param candidates where, in this order: those that may and have room, the least busy first; more than are
///                   missing, for where a start fails
/// @param surplus    where copies are to be ended: on the busiest of those that run one
public record ServiceScaling(int missing, List<NodeName> candidates, List<NodeName> surplus) {
    public static final int MOST = 1000;

    public ServiceScaling {
        candidates = List.copyOf(candidates);
        surplus = List.copyOf(surplus);
    }

    /// Every side that knows the same gets the same.
    /// @param placementRequest what a node must have and be
    /// @param running nodes that are to run a copy already, as they said; those that don't answer aren't among them
    /// @param wanted  0 to 1000
    public static ServiceScaling of(
            KnownNodes knownNodes, PlacementRequest placementRequest, Set<NodeName> running, int wanted) {
        require(wanted >= 0 && wanted <= MOST, "a service must have 0 to " + MOST + " replicas, not " + wanted);
        int missing = Math.max(0, wanted - running.size());
        int tooMany = Math.max(0, running.size() - wanted);
        List<NodeName> candidates = knownNodes.candidates(placementRequest).stream()
                .filter(node -> !running.contains(node))
                .filter(node -> load(knownNodes, node).fits(placementRequest.demand()))
                .sorted(Comparator.comparingLong(node -> load(knownNodes, node).fillWith(placementRequest.demand())))
                .toList();
        List<NodeName> surplus = running.stream()
                .sorted(Comparator.comparing(NodeName::value))
                .sorted(Comparator.comparingLong((NodeName node) -> fill(knownNodes, node))
                        .reversed())
                .limit(tooMany)
                .toList();
        return new ServiceScaling(missing, candidates, surplus);
    }

    /// Why a node is no candidate, for those that aren't and run no copy.
    /// @return at most three, as parts of a sentence
    public static List<String> hindrances(
            KnownNodes knownNodes, PlacementRequest placementRequest, Set<NodeName> running) {
        return knownNodes.members().stream()
                .filter(member -> !running.contains(member.name()))
                .flatMap(member -> Eligibility.of(member, placementRequest)
                        .or(() -> member.load().fits(placementRequest.demand())
                                ? java.util.Optional.empty()
                                : java.util.Optional.of("has no free capacity"))
                        .map(why -> member.name() + " " + why)
                        .stream())
                .limit(3)
                .toList();
    }

    private static NodeLoad load(KnownNodes knownNodes, NodeName node) {
        return knownNodes.member(node).orElseThrow().load();
    }

    /// Of one that left the cluster meanwhile nobody knows.
    private static long fill(KnownNodes knownNodes, NodeName node) {
        return knownNodes
                .member(node)
                .map(member -> member.load().fillWith(Resources.NONE))
                .orElse(0L);
    }
}
