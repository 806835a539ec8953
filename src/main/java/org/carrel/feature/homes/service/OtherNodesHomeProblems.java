package org.carrel.feature.homes.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.feature.homes.service.ReplicaDesk.Kept;
import org.carrel.base.Troubles;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;

/// The problems with homes on the other nodes. Administrators open the pages of a gateway, but the homes are on
/// agents.
public record OtherNodesHomeProblems(HomeRegistry registry, Views views, Nodes nodes) implements Troubles {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @Override
    public List<Trouble> present() {
        View view = views.current();
        if (view.others().isEmpty()) return List.of();
        try {
            Map<NodeName, Kept> responses =
                    nodes.all(view, TIMEOUT, node -> node.api(ReplicaDesk.class).kept()).answers();
            List<Trouble> all = new ArrayList<>(unreachableWithoutReplica(view, responses));
            responses.forEach((node, kept) -> {
                if (!node.equals(registry.me())) all.addAll(kept.problems());
            });
            return all.stream().distinct().limit(MOST).toList();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private List<Trouble> unreachableWithoutReplica(View view, Map<NodeName, Kept> responses) {
        Set<NodeName> unreachable = new HashSet<>();
        for (OtherNode other : view.others().values())
            if (other.state() == OtherNode.State.UNREACHABLE) unreachable.add(other.name());
            // A slow node may have the replicas.
            else if (ReplicaSurvey.mayStoreHomes(other) && !responses.containsKey(other.name())) return List.of();
        unreachable.remove(registry.me());
        if (unreachable.isEmpty()) return List.of();
        Set<Owner> replicated = responses.values().stream()
                .flatMap(kept -> kept.replicas().stream())
                .map(ReplicaDesk.Replica::user)
                .collect(Collectors.toSet());
        HomeProblems problems = new HomeProblems();
        registry.all().entries().forEach((user, home) -> {
            if (user.hasLastingHome() && unreachable.contains(home.node()) && !replicated.contains(user))
                problems.put(
                        user,
                        new HomeProblems.Problem(
                                "the files of ",
                                " are on " + home.node() + ", which is not responding, and no other node has a replica",
                                "Start " + home.node()
                                        + " again. If its disk is lost, restore the node from a backup"));
        });
        return problems.present();
    }
}
