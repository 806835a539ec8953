package org.carrel.feature.homes.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.ReplicaService.Inventory;

/// Collects other nodes' alerts about home directories. The alerts arise on the agents that store the directories, but
/// administrators read them on a gateway.
public record OtherNodesHomeProblems(HomeRegistry registry, Views views, Nodes nodes) implements AlertSource {
    private static final AlertType UNREACHABLE = AlertType.error(
                    "files.unreachable",
                    "the files of {users} are on {node}, which is not responding, and no other node has a replica",
                    "Start {node} again. If its disk is lost, restore the node from a backup")
            .per("node")
            .clusterWide();

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @Override
    public Cost cost() {
        return Cost.CALLS_NODES;
    }

    @Override
    public List<Alert> activeAlerts() {
        View view = views.current();
        if (view.others().isEmpty()) return List.of();
        try {
            Map<NodeName, Inventory> responses = ClusterReplicas.inventories(nodes, view, TIMEOUT);
            List<Alert> all = new ArrayList<>(unreachableWithoutReplica(view, responses));
            responses.forEach((node, kept) -> {
                if (!node.equals(registry.me())) kept.problems().forEach(it -> all.add(it.reportedBy(node)));
            });
            return all.stream().distinct().limit(MAX_ALERTS).toList();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private List<Alert> unreachableWithoutReplica(View view, Map<NodeName, Inventory> responses) {
        Set<NodeName> unreachable = new HashSet<>();
        for (OtherNode other : view.others().values())
            if (other.state() == OtherNode.State.UNREACHABLE) unreachable.add(other.name());
            // Report nothing if a node is merely slow to respond, because it may have the replicas.
            else if (ReplicaSurvey.mayStoreHomes(other) && !responses.containsKey(other.name())) return List.of();
        unreachable.remove(registry.me());
        if (unreachable.isEmpty()) return List.of();
        Set<Owner> replicated = responses.values().stream()
                .flatMap(kept -> kept.replicas().stream())
                .map(ReplicaService.Replica::user)
                .collect(Collectors.toSet());
        HomeProblems problems = new HomeProblems();
        registry.all().entries().forEach((user, home) -> {
            if (user.hasPersistentHome() && unreachable.contains(home.node()) && !replicated.contains(user))
                problems.put(user, HomeProblems.Problem.of(UNREACHABLE, "node", home.node()));
        });
        return problems.alerts();
    }
}
