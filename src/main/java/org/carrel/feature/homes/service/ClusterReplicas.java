package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeDesk.Answer;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Views;

/// Asks every node for its replicas.
public record ClusterReplicas(Views views, Nodes nodes) implements Replicas {
    private static final Duration PATIENCE = Duration.ofSeconds(3);
    /// A slow node may have the newest replica, or the only one.
    private static final Duration PATIENCE_TO_RESTORE = Duration.ofSeconds(10);

    @Override
    public All all() throws InterruptedException {
        return all(PATIENCE);
    }

    private All all(Duration patience) throws InterruptedException {
        Map<Owner, List<Kept>> all = new HashMap<>();
        Map<Owner, ReplicaDesk.Returned> returned = new HashMap<>();
        nodes.all(views.current(), patience, node -> node.api(ReplicaDesk.class).kept())
                .answers()
                .forEach((node, kept) -> {
                    kept.replicas()
                            .forEach(replica -> all.computeIfAbsent(replica.user(), it -> new ArrayList<>())
                                    .add(new Kept(node, replica)));
                    kept.returned().forEach(one -> returned.put(one.user(), one));
                });
        all.values().forEach(ClusterReplicas::sortNewestFirst);
        return new All(all, returned);
    }

    @Override
    public Answer<Kept> restore(Owner user) throws InterruptedException {
        List<Kept> some = all(PATIENCE_TO_RESTORE).kept().getOrDefault(user, List.of());
        if (some.isEmpty())
            return new Answer.Refused<>("no reachable server has a replica of the home directory of " + user
                    + "; to create an empty home directory, run: carrel home move " + user + " NODE --without-files");
        Kept newest = some.getFirst();
        try {
            return switch (nodes.at(newest.node()).api(ReplicaDesk.class).restore(user)) {
                case Answer.Done<ReplicaDesk.Replica>(var replica) ->
                    new Answer.Done<>(new Kept(newest.node(), replica));
                case Answer.Refused<ReplicaDesk.Replica>(var why) -> new Answer.Refused<>(why);
            };
        } catch (IOException failed) {
            return new Answer.Refused<>(
                    "the replica on " + newest.node() + " is currently unavailable: " + failed.getMessage());
        }
    }

    /// The nodes' clocks decide only where the lineages cannot.
    private static void sortNewestFirst(List<Kept> replicas) {
        Map<Kept, Long> newerOnes = new HashMap<>();
        for (Kept one : replicas)
            newerOnes.put(
                    one,
                    replicas.stream()
                            .filter(other -> other.replica()
                                    .label()
                                    .isNewerThan(one.replica().label()))
                            .count());
        replicas.sort(Comparator.comparing((Kept one) -> newerOnes.getOrDefault(one, 0L))
                .thenComparing(one -> one.replica().at(), Comparator.reverseOrder()));
    }
}
