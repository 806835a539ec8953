package org.carrel.session.placement;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.AppReadiness;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNode.Reach;
import org.carrel.domain.placement.KnownNodes;

/// Converts this node's view of the cluster into the node information that placement needs. It makes no placement
/// decisions.
final class NodeTracker {
    private static final NodeLoad UNKNOWN = new NodeLoad(new Capacity(Resources.NONE, 0, 1), Resources.NONE, 0, 0, 0);

    private static final String GATEWAY = "gateway";

    private final Views views;
    private final Supplier<Set<AppId>> apps;
    private final Supplier<Map<AppId, AppReadiness>> unready;
    private final Map<String, String> labels;
    private final InstantSource time;
    private final Map<NodeName, Instant> since = new HashMap<>();
    private View lastView = View.EMPTY;
    private Set<AppId> lastApps = Set.of();
    private Map<AppId, AppReadiness> lastUnready = Map.of();
    private KnownNodes knownNodes = new KnownNodes(List.of());

    /// @param apps supplies this node's apps, including those that cannot start at the moment
    /// @param unready supplies the apps that may not start on this node, without blocking
    /// @param labels this node's labels
    /// @param time a monotonic clock
    NodeTracker(
            Views views,
            Supplier<Set<AppId>> apps,
            Supplier<Map<AppId, AppReadiness>> unready,
            Map<String, String> labels,
            InstantSource time) {
        this.unready = unready;
        this.views = views;
        this.apps = apps;
        this.labels = Map.copyOf(labels);
        this.time = time;
    }

    /// Returns the known nodes. The same instance is returned until something changes.
    synchronized KnownNodes current() {
        View view = views.current();
        Set<AppId> localApps = apps.get();
        Map<AppId, AppReadiness> localUnready = unready.get();
        if (view == lastView && localApps.equals(lastApps) && localUnready.equals(lastUnready)) return knownNodes;
        lastUnready = localUnready;
        lastApps = localApps;
        List<KnownNode> members = new ArrayList<>();
        view.nodes().forEach(facts -> members.add(localNode(facts, view, localApps)));
        Set<NodeName> own = members.stream().map(KnownNode::name).collect(Collectors.toSet());
        view.others().forEach((name, other) -> {
            if (!own.contains(name)) members.add(remoteNode(name, other));
        });
        since.keySet().retainAll(members.stream().map(KnownNode::name).collect(Collectors.toSet()));
        lastView = view;
        knownNodes = new KnownNodes(members);
        return knownNodes;
    }

    /// Returns the node that enforces session limits for the cluster. This quota server is the reachable gateway
    /// that has been running longest.
    ///
    /// Each node announces its own start time. All nodes therefore choose the same gateway, and a newly started
    /// gateway never displaces it.
    ///
    /// The local node is always a candidate. This method is called only when starting sessions, which only gateways
    /// do.
    Optional<NodeName> quotaServer() {
        View view = views.current();
        Stream<NodeFacts> others = view.others().values().stream()
                .filter(other -> reach(other.state()) == Reach.UP)
                .flatMap(other -> other.hint().stream())
                .filter(hint -> hint.roles().contains(GATEWAY))
                .map(OtherNode.Hint::facts);
        return Stream.concat(view.nodes().stream(), others)
                .min(Comparator.comparing(NodeFacts::since)
                        .thenComparing(facts -> facts.name().value()))
                .map(NodeFacts::name);
    }

    private KnownNode localNode(NodeFacts facts, View view, Set<AppId> localApps) {
        return new KnownNode(
                facts.name(),
                Reach.UP,
                firstSeen(facts.name()),
                facts.draining(),
                localApps,
                labels,
                facts.load(),
                Optional.of(view.table().liveKeysOn(facts.name())),
                lastUnready);
    }

    private KnownNode remoteNode(NodeName name, OtherNode other) {
        Reach reach = reach(other.state());
        boolean leaves = other.state() == OtherNode.State.LEAVING;
        Instant since = firstSeen(name);
        return other.hint()
                .map(hint -> new KnownNode(
                        name,
                        reach,
                        since,
                        leaves || hint.facts().draining(),
                        hint.apps(),
                        hint.labels(),
                        hint.facts().load(),
                        hint.sessionsLeftOut() > 0
                                ? Optional.empty()
                                : Optional.of(hint.sessions().stream()
                                        .map(OtherNode.SessionHint::key)
                                        .collect(Collectors.toSet())),
                        hint.incompleteApps().stream()
                                .collect(Collectors.toMap(app -> app, _ -> AppReadiness.LACKS_PACKAGES))))
                .orElseGet(
                        () -> new KnownNode(name, reach, since, leaves, Set.of(), Map.of(), UNKNOWN, Optional.empty()));
    }

    private Instant firstSeen(NodeName name) {
        return since.computeIfAbsent(name, it -> time.instant());
    }

    /// Maps a node's state to its reachability. Nodes that are joining or leaving can still be queried.
    private static Reach reach(OtherNode.State state) {
        return switch (state) {
            case UP, JOINING, DRAINING, LEAVING -> Reach.UP;
            case SUSPECT -> Reach.SUSPECT;
            case UNREACHABLE -> Reach.UNREACHABLE;
        };
    }
}
