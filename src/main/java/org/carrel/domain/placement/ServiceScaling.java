package org.carrel.domain.placement;

import static org.carrel.domain.Require.require;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.text.Message;

/// A plan to scale a service to its target number of replicas, with at most one replica per node.
/// @param missing the number of replicas to start
/// @param candidates the eligible nodes with free capacity, least loaded first. The list includes spare nodes in case a
///     replica fails to start
/// @param surplus the nodes that must stop their replica. The most loaded nodes are chosen
public record ServiceScaling(int missing, List<NodeName> candidates, List<NodeName> surplus) {
    public static final int MAX_REPLICAS = 1000;

    public ServiceScaling {
        candidates = List.copyOf(candidates);
        surplus = List.copyOf(surplus);
    }

    /// Computes the plan. All nodes with the same information compute the same plan.
    /// @param placementRequest the requirements for a replica's node
    /// @param running the nodes that reported that they are assigned a replica. Unresponsive nodes are not included
    /// @param targetCount the target number of replicas, 0 to 1000
    public static ServiceScaling of(
            KnownNodes knownNodes, PlacementRequest placementRequest, Set<NodeName> running, int targetCount) {
        require(
                targetCount >= 0 && targetCount <= MAX_REPLICAS,
                "a service must have 0 to " + MAX_REPLICAS + " replicas, not " + targetCount);
        int missing = Math.max(0, targetCount - running.size());
        int tooMany = Math.max(0, running.size() - targetCount);
        List<NodeName> candidates = knownNodes.candidates(placementRequest).stream()
                .filter(node -> !running.contains(node))
                .filter(node -> placementRequest.fitsIn(load(knownNodes, node)))
                .sorted(Comparator.comparingLong(node -> placementRequest.utilizationOf(load(knownNodes, node))))
                .toList();
        List<NodeName> surplus = running.stream()
                .sorted(Comparator.comparing(NodeName::value))
                .sorted(Comparator.comparingLong((NodeName node) -> utilization(knownNodes, node))
                        .reversed())
                .limit(tooMany)
                .toList();
        return new ServiceScaling(missing, candidates, surplus);
    }

    /// Explains why the nodes outside `running` cannot run the service.
    /// @return at most three phrases, such as "n2 has no free capacity"
    public static List<String> exclusionReasons(
            KnownNodes knownNodes, PlacementRequest placementRequest, Set<NodeName> running) {
        List<NodeName> candidates = knownNodes.candidates(placementRequest);
        return knownNodes.members().stream()
                .filter(member -> !running.contains(member.name()))
                .flatMap(member -> Eligibility.of(member, placementRequest)
                        .map(Message::text)
                        .or(() -> candidates.contains(member.name())
                                ? Optional.empty()
                                : Optional.of("lacks files or packages that the app needs"))
                        .or(() -> placementRequest.fitsIn(member.load())
                                ? Optional.empty()
                                : Optional.of("has no free capacity"))
                        .map(reason -> member.name() + " " + reason)
                        .stream())
                .limit(3)
                .toList();
    }

    private static NodeLoad load(KnownNodes knownNodes, NodeName node) {
        return knownNodes.member(node).orElseThrow().load();
    }

    /// Returns the node's utilization, or 0 if the node has left the cluster.
    private static long utilization(KnownNodes knownNodes, NodeName node) {
        return knownNodes
                .member(node)
                .map(member -> member.load().utilizationWith(Resources.NONE))
                .orElse(0L);
    }
}
