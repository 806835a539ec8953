package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.api.Failovers;
import org.carrel.feature.homes.api.ReplicaLocator;
import org.carrel.feature.homes.service.HomeService.Answer;

/// Lists and restores replicas of home directories by querying every node.
/// @param isEnabled whether the cluster keeps replicas. Otherwise, no node is expected to respond
public record ClusterReplicas(Views views, Nodes nodes, boolean isEnabled)
        implements Replicas, ReplicaLocator, Failovers {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    /// How long a restore waits for the nodes to list their replicas. This exceeds `TIMEOUT`, because a slow node
    /// may have the newest or the only replica.
    private static final Duration RESTORE_TIMEOUT = Duration.ofSeconds(10);

    @Override
    public Listing all() throws InterruptedException {
        return list(TIMEOUT, node -> node.api(ReplicaService.class).inventory());
    }

    @Override
    public Listing of(Owner user) throws InterruptedException {
        return list(TIMEOUT, about(user));
    }

    static Nodes.Query<ReplicaService.Inventory> about(Owner user) {
        return node -> node.api(ReplicaService.class).inventoryOf(user);
    }

    @Override
    public Optional<ReplicaLocator.Location> newest(Owner user) throws InterruptedException {
        return of(user).kept().getOrDefault(user, List.of()).stream()
                .findFirst()
                .map(it -> new ReplicaLocator.Location(it.node(), it.replica().at()));
    }

    @Override
    public List<Failovers.Failover> unreturned(Owner owner, NodeName home) throws IOException, InterruptedException {
        return nodes.at(home).api(ReplicaService.class).inventoryOf(owner).restored().stream()
                .filter(it -> !it.home().equals(home))
                .map(it -> new Failovers.Failover(it.home(), it.at()))
                .toList();
    }

    /// Returns the inventories of the nodes that respond in time. Waits for no joining node, because the callers
    /// compare the responses with `view`.
    static Map<NodeName, ReplicaService.Inventory> inventories(Nodes nodes, View view, Duration timeout)
            throws InterruptedException {
        return nodes.listedIn(
                        view, timeout, node -> node.api(ReplicaService.class).inventory())
                .answers();
    }

    private Listing list(Duration timeout, Nodes.Query<ReplicaService.Inventory> query) throws InterruptedException {
        Map<Owner, List<LocatedReplica>> all = new HashMap<>();
        Map<Owner, ReplicaService.Returned> returned = new HashMap<>();
        var responses = nodes.all(views.current(), timeout, query);
        View view = views.current();
        responses.answers().forEach((node, kept) -> {
            // A copy from `LocalSnapshots` is on the home's own disk, so it must not look like protection.
            for (ReplicaService.Replica replica : kept.replicas())
                if (!replica.home().equals(node))
                    all.computeIfAbsent(replica.user(), _ -> new ArrayList<>()).add(new LocatedReplica(node, replica));
            kept.returned().forEach(one -> returned.put(one.user(), one));
        });
        all.values().forEach(ClusterReplicas::sortNewestFirst);
        return new Listing(
                all, returned, isEnabled ? nodes.silentWithHomes(view, responses, ReplicaService.class) : List.of());
    }

    @Override
    public Answer<LocatedReplica> restore(Owner user) throws InterruptedException {
        Listing listing = list(RESTORE_TIMEOUT, about(user));
        List<LocatedReplica> some = listing.kept().getOrDefault(user, List.of());
        if (some.isEmpty()
                && views.current().others().isEmpty()
                && listing.silent().isEmpty())
            return new Answer.Refused<>(Message.of(
                    "home.single-server",
                    "no other server has a replica of the home directory of {user}; on a single"
                            + " server, restore its files from a snapshot or a backup",
                    user));
        if (some.isEmpty())
            return new Answer.Refused<>(Message.of(
                    "home.no-reachable-replica",
                    "no reachable server has a replica of the home directory of {user}; to create"
                            + " an empty home directory, run: carrel home move {user} NODE --without-files",
                    user));
        LocatedReplica newest = some.getFirst();
        try {
            return switch (nodes.at(newest.node()).api(ReplicaService.class).restore(user)) {
                case Answer.Done<ReplicaService.Replica>(var replica) ->
                    new Answer.Done<>(new LocatedReplica(newest.node(), replica));
                case Answer.Refused<ReplicaService.Replica>(var reason) -> new Answer.Refused<>(reason);
            };
        } catch (IOException failed) {
            return new Answer.Refused<>(Message.of(
                    "home.replica-unavailable",
                    "the replica on {node} is currently unavailable: {detail}",
                    newest.node(),
                    failed.getMessage()));
        }
    }

    /// Sorts replicas by their recorded history (`Lineage`), newest first. Timestamps from the nodes' clocks only
    /// break ties.
    private static void sortNewestFirst(List<LocatedReplica> replicas) {
        Map<LocatedReplica, Long> newerOnes = new HashMap<>();
        for (LocatedReplica one : replicas)
            for (LocatedReplica other : replicas)
                if (other.replica().label().isNewerThan(one.replica().label())) newerOnes.merge(one, 1L, Long::sum);
        replicas.sort(Comparator.comparing((LocatedReplica one) -> newerOnes.getOrDefault(one, 0L))
                .thenComparing(one -> one.replica().at(), Comparator.reverseOrder()));
    }
}
