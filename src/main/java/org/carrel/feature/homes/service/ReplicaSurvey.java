package org.carrel.feature.homes.service;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.ReplicaHolders;
import org.carrel.feature.homes.service.ReplicaService.Inventory;
import org.carrel.feature.homes.service.ReplicaService.Replica;

/// Collects the other nodes' reports about the replicas that they store. Only the `Replicator`'s thread uses this
/// class.
final class ReplicaSurvey {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// How long a node may be unresponsive before its replicas are recreated elsewhere. This is longer than a
    /// reboot takes.
    private static final Duration HOLDER_TIMEOUT = Duration.ofMinutes(15);

    private final NodeName me;
    private final Nodes nodes;
    private final Map<NodeName, Report> reports = new HashMap<>();
    private Map<NodeName, Inventory> responses = Map.of();
    private boolean allResponded;
    private boolean hasAbsentNodes;

    private record Report(Map<Owner, Replica> replicas, Optional<String> full, Instant at) {}

    ReplicaSurvey(NodeName me, Nodes nodes) {
        this.me = me;
        this.nodes = nodes;
    }

    void refresh(View view, Instant now) throws InterruptedException {
        Map<NodeName, Inventory> answers = new HashMap<>(ClusterReplicas.inventories(nodes, view, TIMEOUT));
        answers.remove(me);
        answers.forEach((node, kept) -> {
            Map<Owner, Replica> replicas = new HashMap<>();
            kept.replicas().forEach(replica -> replicas.put(replica.user(), replica));
            reports.put(node, new Report(replicas, kept.full(), now));
        });
        reports.values().removeIf(report -> report.at().plus(HOLDER_TIMEOUT).isBefore(now));
        responses = answers;
        hasAbsentNodes = !view.absent().isEmpty();
        allResponded = view.others().values().stream()
                .filter(other -> !other.name().equals(me) && mayStoreHomes(other))
                .allMatch(other -> answers.containsKey(other.name()));
    }

    static boolean mayStoreHomes(OtherNode node) {
        return node.hint().map(OtherNode.Hint::runsLocalSessions).orElse(true);
    }

    /// Returns the responses to the last `refresh`.
    Map<NodeName, Inventory> responses() {
        return responses;
    }

    boolean allResponded() {
        return allResponded;
    }

    /// Unlike `allResponded`, this also requires the nodes that have not been seen since this node started.
    boolean isComplete() {
        return allResponded && !hasAbsentNodes;
    }

    /// The user's replicas on the nodes that have just responded.
    Map<NodeName, Replica> replicasOf(Owner user) {
        Map<NodeName, Replica> found = new HashMap<>();
        reports.forEach((node, report) -> {
            Replica replica = report.replicas().get(user);
            if (replica != null && responses.containsKey(node)) found.put(node, replica);
        });
        return found;
    }

    /// Returns whether the user's newest replica is on a node that is being evacuated, and another node can take it.
    boolean needsNewHolder(Owner user) {
        List<Replica> leaving = new ArrayList<>();
        List<Replica> staying = new ArrayList<>();
        replicasOf(user).forEach((node, replica) -> {
            if (responses.getOrDefault(node, Inventory.EMPTY).isEvacuating()) leaving.add(replica);
            else staying.add(replica);
        });
        return leaving.stream().anyMatch(old -> staying.stream().noneMatch(other -> other.isAsNewAs(old)))
                && chooseHolder(user).isPresent();
    }

    /// @return empty if no node can take the replica now
    Optional<NodeName> chooseHolder(Owner user) {
        List<ReplicaHolders.Candidate> candidates = new ArrayList<>();
        reports.forEach((node, report) -> candidates.add(new ReplicaHolders.Candidate(
                node,
                responses.containsKey(node),
                report.full().isEmpty(),
                Optional.ofNullable(report.replicas().get(user)).map(Replica::at))));
        return ReplicaHolders.choose(user, candidates);
    }

    /// If no node has space for a replica, returns the reason. A node that recently reported free space counts even
    /// if it is not responding now.
    Optional<String> noSpaceReason() {
        if (reports.isEmpty()) return Optional.of("could not reach any other node that stores replicas");
        if (reports.values().stream().anyMatch(report -> report.full().isEmpty())) return Optional.empty();
        return Optional.of(reports.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue().full().orElseThrow())
                .sorted()
                .collect(Collectors.joining("; ")));
    }
}
