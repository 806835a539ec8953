package org.carrel.domain.placement;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;

/// The cluster members as one node knows them. Selects the nodes to contact when a session is placed.
/// @param members the members, without duplicates
public record KnownNodes(List<KnownNode> members) {
    /// The largest cluster in which every node is queried for an existing session.
    public static final int MAX_NODES_TO_QUERY_ALL = 50;

    /// A new node can become a lock server only after this time in the cluster. Until then, some nodes may not know
    /// about it.
    public static final Duration MIN_LOCK_SERVER_AGE = Duration.ofSeconds(5);

    /// The number of candidates that are queried at once.
    public static final int QUERY_BATCH_SIZE = 3;

    public KnownNodes {
        members = members.stream()
                .sorted(Comparator.comparing(member -> member.name().value()))
                .toList();
        require(
                members.stream().map(KnownNode::name).distinct().count() == members.size(),
                "the list of cluster members contains the same node name twice");
    }

    public Optional<KnownNode> member(NodeName name) {
        for (KnownNode member : members) if (member.name().equals(name)) return Optional.of(member);
        return Optional.empty();
    }

    public boolean isUp(NodeName name) {
        return member(name).filter(KnownNode::isUp).isPresent();
    }

    /// Returns the node that holds the lock for a session key. Any reachable node qualifies, even one that cannot
    /// run the app. The lock therefore stays in place when a node is drained or when its apps or load change.
    /// @param now the current time, from the same clock as `KnownNode.since`
    /// @return the lock server, or empty if no node is reachable
    public Optional<NodeName> lockServer(SessionKey key, Instant now) {
        Instant latest = now.minus(MIN_LOCK_SERVER_AGE);
        List<RendezvousHash.WeightedNode> reached = new ArrayList<>();
        List<RendezvousHash.WeightedNode> settled = new ArrayList<>();
        for (KnownNode member : members) {
            if (!member.isUp()) continue;
            reached.add(new RendezvousHash.WeightedNode(member.name(), 1));
            if (!member.since().isAfter(latest)) settled.add(reached.getLast());
        }
        List<NodeName> order = RendezvousHash.order(subject("registrar", key), settled.isEmpty() ? reached : settled);
        return order.isEmpty() ? Optional.empty() : Optional.of(order.getFirst());
    }

    /// Returns the eligible nodes, ordered by rendezvous hashing of the session key. All callers with the same
    /// member list get the same order.
    public List<NodeName> candidates(PlacementRequest placementRequest) {
        List<RendezvousHash.WeightedNode> eligible = new ArrayList<>();
        for (KnownNode member : bestPrepared(placementRequest)) eligible.add(entrant(member, placementRequest));
        return RendezvousHash.order(subject("candidate", placementRequest.key()), eligible);
    }

    /// Selects the home node for a user who has none yet. Nodes with free capacity are preferred, because a user
    /// without files need not wait for a full node. Only the user name is hashed, so two concurrent requests from
    /// one user select the same node.
    ///
    /// This method also selects the node for an app's storage. In that case it ignores load and demand. Those
    /// values can differ between concurrent users, who must all select the same node.
    public Optional<NodeName> newHome(PlacementRequest placementRequest) {
        PlacementRequest anywhere = placementRequest.with(new HomeLocation.Shared());
        List<KnownNode> eligible = bestPrepared(anywhere);
        Owner owner = placementRequest.homeOwner();
        List<KnownNode> withCapacity = eligible.stream()
                .filter(member -> owner.is(Owner.Role.STORAGE) || placementRequest.fitsIn(member.load()))
                .toList();
        return RendezvousHash.order(
                        List.of("home", owner.value()),
                        (withCapacity.isEmpty() ? eligible : withCapacity)
                                .stream()
                                        .map(member -> owner.is(Owner.Role.STORAGE)
                                                ? new RendezvousHash.WeightedNode(member.name(), 1)
                                                : entrant(member, anywhere))
                                        .toList())
                .stream()
                .findFirst();
    }

    /// Returns the nodes to ask whether the session already exists. Normally these are all nodes that run sessions.
    /// A large cluster asks only the top-ranked eligible nodes and the nodes that reported the session key. Nodes
    /// do not report the keys of ended jobs, so all of them are asked about a job.
    ///
    /// Gateway-only nodes are never asked, so a failed gateway delays no request.
    public List<NodeName> possibleHolders(PlacementRequest placementRequest) {
        List<NodeName> running = members.stream()
                .filter(KnownNode::runsSessions)
                .map(KnownNode::name)
                .toList();
        if (running.size() <= MAX_NODES_TO_QUERY_ALL || placementRequest.runsAtMostOnce()) return running;
        return Stream.concat(
                        candidates(placementRequest).stream().limit(QUERY_BATCH_SIZE),
                        hintedHolders(placementRequest.key()).stream())
                .distinct()
                .toList();
    }

    /// Returns the nodes that last reported a live session with this key, or that have never reported their
    /// sessions.
    public List<NodeName> hintedHolders(SessionKey key) {
        return members.stream()
                .filter(member -> member.mayHold(key))
                .map(KnownNode::name)
                .toList();
    }

    /// Returns whether a remote node can start the app. Remote nodes report only the apps that they can start.
    public boolean canStartElsewhere(AppId app, Predicate<NodeName> isLocal) {
        return members.stream()
                .filter(node -> !isLocal.test(node.name()) && node.isUp() && node.runsSessions())
                .anyMatch(node -> node.apps().contains(app));
    }

    /// Returns the eligible nodes that have the best [AppReadiness].
    public List<KnownNode> bestPrepared(PlacementRequest placementRequest) {
        AppId app = placementRequest.key().app();
        List<KnownNode> eligible = members.stream()
                .filter(member -> Eligibility.of(member, placementRequest).isEmpty())
                .toList();
        AppReadiness best = eligible.stream()
                .map(member -> member.readiness(app))
                .min(Comparator.naturalOrder())
                .orElse(AppReadiness.READY);
        return eligible.stream().filter(member -> member.readiness(app) == best).toList();
    }

    private static RendezvousHash.WeightedNode entrant(KnownNode member, PlacementRequest placementRequest) {
        return new RendezvousHash.WeightedNode(member.name(), member.load().weightFor(placementRequest.demand()));
    }

    private static List<String> subject(String what, SessionKey key) {
        return List.of(what, key.owner().value(), key.app().value(), key.name());
    }
}
