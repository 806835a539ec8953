package org.carrel.feature.branches;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.carrel.cluster.claim.ClusterTask;
import org.carrel.domain.machine.NodeName;
import org.carrel.session.agent.source.CheckoutStatus;

/// The state of the branches on all responding nodes, and the decisions that follow from it.
record ClusterReport(Map<NodeName, BranchReports.Report> nodes, List<NodeName> gateways) {
    /// Asks all nodes for their reports.
    interface Query {
        ClusterReport get() throws InterruptedException;
    }

    /// Returns the gateway that follows the branch. A gateway keeps this task until one of its lookups fails.
    Optional<NodeName> follower(String key, BranchRecord record) {
        List<NodeName> candidates = nodes.entrySet().stream()
                .filter(node -> gateways.contains(node.getKey())
                        && node.getValue().keys().contains(key))
                .map(Map.Entry::getKey)
                .toList();
        return ClusterTask.of("branch", key).order(candidates, record.claim()).stream()
                .findFirst();
    }

    /// Returns the checkouts of the nodes that run the app, sorted by node name.
    Map<String, CheckoutStatus> checkouts(String key) {
        Map<String, CheckoutStatus> all = new TreeMap<>();
        nodes.forEach((name, report) ->
                Optional.ofNullable(report.checkouts().get(key)).ifPresent(it -> all.put(name.value(), it)));
        return all;
    }

    /// Returns whether the commit can become live without taking the app away from any node.
    boolean isPrepared(String key, String commit) {
        return checkouts(key).values().stream().anyMatch(it -> it.prepared().contains(commit))
                && awaited(key, commit).noneMatch(CheckoutStatus::isServing);
    }

    /// Returns whether the nodes are still working on a commit that can become live.
    boolean isPreparing(String key, String commit) {
        return awaited(key, commit).anyMatch(it -> !it.failures().containsKey(commit))
                && awaited(key, commit)
                        .noneMatch(it -> it.isServing() && it.failures().containsKey(commit));
    }

    private Stream<CheckoutStatus> awaited(String key, String commit) {
        return checkouts(key).values().stream().filter(it -> !it.prepared().contains(commit));
    }
}
