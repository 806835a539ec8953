package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.carrel.api.DrainItem;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Visitor;
import org.carrel.feature.homes.model.EvacuationTarget;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.feature.homes.service.HomeService.Move;
import org.carrel.feature.homes.service.ReplicaService.Inventory;

/// Asks other nodes to fetch the homes of this node, a few at a time. Only one thread may call `runRound`.
public final class EvacuationMoves {
    private static final int MAX_MOVES = 8;
    private static final int MAX_LISTED_CAUSES = 20;
    private static final Duration INVENTORY_TIMEOUT = Duration.ofSeconds(1);

    /// The delay doubles with each failure, because an attempt closes the home and may copy nearly all of it.
    private static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(10);

    private static final int MAX_DOUBLINGS = 8;

    /// A node's capacity is the number of such sessions that fit on it.
    private static final Resources TYPICAL_SESSION = new Resources(0, 1L << 30);

    private final LocalHomes homes;
    private final Function<Owner, Map<String, String>> neededLabels;
    private final Views views;
    private final Nodes nodes;
    private final InstantSource time;
    private final Map<Owner, NodeName> moving = new ConcurrentHashMap<>();
    private final Map<Owner, Failure> failures = new ConcurrentHashMap<>();

    /// The homes that this process has offered to other nodes. The history of moves arrives a moment too late.
    private final Set<Owner> offered = ConcurrentHashMap.newKeySet();

    /// @param destinations the nodes to which a move of the home has failed
    private record Failure(String cause, int count, Set<NodeName> destinations, Instant retryAt) {}

    /// @param neededLabels returns the labels that a node needs to run the app that owns a storage directory
    public EvacuationMoves(
            LocalHomes homes,
            Function<Owner, Map<String, String>> neededLabels,
            Views views,
            Nodes nodes,
            InstantSource time) {
        this.homes = homes;
        this.neededLabels = neededLabels;
        this.views = views;
        this.nodes = nodes;
        this.time = time;
    }

    void forgetFailures() {
        failures.clear();
    }

    /// @param folders the group folders, which only the settings move
    /// @return whether moves are under way
    boolean runRound(Set<Owner> folders) throws InterruptedException {
        for (Map.Entry<Owner, NodeName> move : Map.copyOf(moving).entrySet()) follow(move.getKey(), move.getValue());
        failures.keySet().removeIf(owner -> !homes.registry().isHere(owner));
        View view = views.current();
        List<OtherNode.Hint> targets = destinations(view, homes.me());
        if (moving.size() >= MAX_MOVES || targets.isEmpty()) return !moving.isEmpty();
        HomeLocations locations = homes.registry().all();
        Map<NodeName, Integer> counts = new HashMap<>();
        locations
                .entries()
                .forEach((owner, at) -> counts.merge(moving.getOrDefault(owner, at.node()), 1, Integer::sum));
        Set<Owner> inUse = homes.inUse(view);
        // A failed request counts too, so that a round ends soon even if a destination hangs.
        int free = MAX_MOVES - moving.size();
        for (Owner owner : homesHere(locations, folders)) {
            if (moving.containsKey(owner) || inUse.contains(owner) || staysWithFolder(owner)) continue;
            Failure last = failures.get(owner);
            if (last != null && time.instant().isBefore(last.retryAt())) continue;
            Optional<NodeName> to = choose(owner, targets, counts);
            if (to.isEmpty()) recordFailure(owner, homes.me(), "no other node has the labels that the app needs");
            else if (start(owner, to.get())) {
                counts.merge(to.get(), 1, Integer::sum);
                counts.merge(homes.me(), -1, Integer::sum);
            }
            if (--free == 0) return true;
        }
        return !moving.isEmpty();
    }

    /// Returns the reports of the nodes that can take homes from the given node.
    /// COMPAT(0.17.0): A drain moves no home to an older node.
    static List<OtherNode.Hint> destinations(View view, NodeName from) {
        return view.others().values().stream()
                .filter(other ->
                        other.state().acceptsSessions() && !other.name().equals(from))
                .flatMap(other -> other.hint().stream())
                .filter(hint -> hint.runsLocalSessions() && !hint.facts().draining())
                .filter(hint -> MinimumVersion.V0_18.isMetBy(hint.facts().version()))
                .toList();
    }

    /// A visitor's files are not kept.
    private List<Owner> homesHere(HomeLocations locations, Set<Owner> folders) {
        return locations.entries().entrySet().stream()
                .filter(home -> home.getValue().node().equals(homes.me()))
                .map(Map.Entry::getKey)
                .filter(owner -> !folders.contains(owner) && !(owner instanceof Visitor))
                .toList();
    }

    /// Sessions on another node would lack the folder, so the members follow when the folder has moved.
    private boolean staysWithFolder(Owner owner) {
        return homes.folderNodesOf(owner).contains(homes.me());
    }

    private Optional<NodeName> choose(Owner owner, List<OtherNode.Hint> targets, Map<NodeName, Integer> counts)
            throws InterruptedException {
        Map<NodeName, Inventory> inventories = nodes.listedIn(
                        views.current(), INVENTORY_TIMEOUT, ClusterReplicas.about(owner))
                .answers();
        Map<String, String> labels = neededLabels.apply(owner);
        Set<NodeName> folderNodes = homes.folderNodesOf(owner);
        Failure last = failures.get(owner);
        List<EvacuationTarget> suitable = new ArrayList<>();
        for (OtherNode.Hint target : targets) {
            if (!target.labels().entrySet().containsAll(labels.entrySet())) continue;
            NodeFacts node = target.facts();
            suitable.add(new EvacuationTarget(
                    node.name(),
                    node.load().weightFor(TYPICAL_SESSION),
                    counts.getOrDefault(node.name(), 0),
                    inventories
                            .getOrDefault(node.name(), Inventory.EMPTY)
                            .of(owner)
                            .isPresent(),
                    folderNodes.contains(node.name()),
                    last != null && last.destinations().contains(node.name())));
        }
        return EvacuationTarget.choose(suitable, counts.getOrDefault(homes.me(), 1));
    }

    private boolean start(Owner owner, NodeName to) throws InterruptedException {
        offered.add(owner);
        moving.put(owner, to);
        try {
            Answer<Move> answer =
                    nodes.at(to).api(HomeService.class).fetch(owner, MoveReason.EVACUATION, Optional.empty());
            if (answer instanceof Answer.Refused<Move>(var reason)) recordFailure(owner, to, reason.text());
        } catch (IOException failed) {
            recordFailure(owner, to, "could not ask " + to + " to take the files: " + failed.getMessage());
        }
        return moving.containsKey(owner);
    }

    private void follow(Owner owner, NodeName to) throws InterruptedException {
        View view = views.current();
        if (!view.hasNode(to) || view.mayBeUnreachable(to)) {
            recordFailure(owner, to, to + " stopped responding during the move");
            return;
        }
        try {
            Optional<Move> move = nodes.at(to).api(HomeService.class).latest(owner);
            if (move.isEmpty()) recordFailure(owner, to, to + " restarted during the move");
            else if (move.get().state() == Move.State.FAILED)
                recordFailure(owner, to, move.get().reason());
            else if (move.get().state() == Move.State.DONE) moving.remove(owner);
        } catch (IOException slow) {
            // The move goes on, unless the failure detector soon reports the node.
        }
    }

    private void recordFailure(Owner owner, NodeName to, String cause) {
        Failure last = failures.getOrDefault(owner, new Failure("", 0, Set.of(), Instant.MIN));
        Set<NodeName> destinations = new HashSet<>(last.destinations());
        destinations.add(to);
        Duration delay = FIRST_RETRY_DELAY.multipliedBy(1L << Math.min(last.count(), MAX_DOUBLINGS));
        failures.put(
                owner,
                new Failure(
                        cause, last.count() + 1, destinations, time.instant().plus(delay)));
        moving.remove(owner);
    }

    /// Returns the homes that have recently left this node, for whatever reason.
    Set<Owner> departed() {
        Set<Owner> departed = new HashSet<>(offered);
        Map<String, MoveHistory.Completed> history = homes.registry().history().all();
        Map<Owner, HomeLocations.Entry> locations = homes.registry().all().entries();
        for (Owner owner : locations.keySet()) {
            MoveHistory.Completed move = history.get(owner.value());
            if (move != null && homes.me().value().equals(move.from())) departed.add(owner);
        }
        departed.removeIf(owner -> !owner.hasPersistentHome()
                || !locations.containsKey(owner)
                || homes.registry().isHere(owner));
        return departed;
    }

    EvacuationProgress progress(Set<Owner> folders) {
        View view = views.current();
        boolean hasDestination = !destinations(view, homes.me()).isEmpty();
        Set<Owner> inUse = homes.inUse(view);
        // A home that has left counts until its destination has confirmed the move.
        Set<Owner> all = new HashSet<>(homesHere(homes.registry().all(), folders));
        Set<Owner> underWay = Set.copyOf(moving.keySet());
        all.addAll(underWay);
        boolean isBusy = !underWay.isEmpty();
        List<Owner> used = new ArrayList<>();
        List<Owner> members = new ArrayList<>();
        List<Owner> unplaced = new ArrayList<>();
        Map<String, List<Owner>> byCause = new TreeMap<>();
        for (Owner owner : all) {
            if (underWay.contains(owner)) continue;
            Failure last = failures.get(owner);
            if (staysWithFolder(owner)) members.add(owner);
            else if (inUse.contains(owner)) used.add(owner);
            else if (!hasDestination) unplaced.add(owner);
            // A first failure often has a passing cause, such as a backup.
            else if (last == null || last.count() == 1) isBusy = true;
            else {
                boolean isListed = byCause.size() < MAX_LISTED_CAUSES || byCause.containsKey(last.cause());
                byCause.computeIfAbsent(isListed ? last.cause() : "other moves have failed too", _ -> new ArrayList<>())
                        .add(owner);
            }
        }
        List<DrainItem> left = new ArrayList<>();
        left.add(DrainItem.of("homes", used, "in use", "Each home moves when its sessions have ended."));
        left.add(DrainItem.of(
                "homes",
                members,
                "the users have a writable group folder on " + homes.me(),
                "Move the folder. The homes then follow it."));
        left.add(DrainItem.of(
                "homes",
                unplaced,
                "no other node can take homes",
                "Start or undrain a node that runs sessions without an engine, and has Carrel 0.18.0 or later."));
        byCause.forEach((cause, owners) -> left.add(DrainItem.of(
                "homes", owners, cause, "Fix the cause. Carrel retries, at once if you repeat the command.")));
        return new EvacuationProgress(all.size(), isBusy, left, List.of());
    }
}
