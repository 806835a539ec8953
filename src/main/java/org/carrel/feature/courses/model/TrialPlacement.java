package org.carrel.feature.courses.model;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.MeasuredUse;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Owner;

/// Simulates placement to find out how many course participants fit in the cluster. Each session is assigned to the
/// least loaded node that it can use. A home that can move does so if its node has no room.
public final class TrialPlacement {
    private final KnownNodes nodes;
    private final Predicate<PlacementRequest> homeMayMove;
    /// The nodes of the homes that placed sessions use. Such a home cannot move any more.
    private final Map<Owner, NodeName> homesInUse = new HashMap<>();
    private Map<NodeName, NodeLoad> loads = new HashMap<>();

    /// A current session that will still be running during the meeting.
    /// @param sleeps whether the session is expected to be asleep by then
    public record Remaining(Session session, Guarantees guarantees, boolean sleeps) {
        private NodeLoad addTo(NodeLoad load) {
            if (sleeps) return load.plus(0, new Resources(0, MeasuredUse.SLEEPER_BYTES));
            return load.plus(load.charge(session.app(), session.demand(), guarantees));
        }
    }

    /// @param remainingSessions the sessions that will still be running during the meeting. All other current
    ///     sessions are ignored
    public TrialPlacement(
            KnownNodes nodes, List<Remaining> remainingSessions, Predicate<PlacementRequest> homeMayMove) {
        this.nodes = nodes;
        this.homeMayMove = homeMayMove;
        for (KnownNode node : nodes.members())
            loads.put(node.name(), node.load().emptied());
        for (Remaining remaining : remainingSessions)
            loads.computeIfPresent(remaining.session().node(), (_, load) -> remaining.addTo(load));
    }

    /// Places all sessions of one participant. Returns false and places nothing if any of the sessions does not
    /// fit.
    public boolean place(List<PlacementRequest> sessions) {
        List<PlacementRequest> atHome = relocate(sessions, homesInUse);
        if (placeAll(atHome)) return true;
        List<PlacementRequest> movable = sessions.stream()
                .filter(it -> !homesInUse.containsKey(it.homeOwner()) && homeMayMove.test(it))
                .toList();
        if (movable.isEmpty()) return false;
        for (NodeName destination : emptiestFirst(movable.getFirst().with(HomeLocation.SHARED))) {
            Map<Owner, NodeName> moves = new HashMap<>();
            movable.forEach(it -> moves.put(it.homeOwner(), destination));
            if (placeAll(relocate(atHome, moves))) return true;
        }
        return false;
    }

    private List<NodeName> emptiestFirst(PlacementRequest request) {
        return nodes.bestPrepared(request).stream()
                .sorted(Comparator.comparingLong(
                        (KnownNode node) -> request.utilizationOf(loads.getOrDefault(node.name(), node.load()))))
                .map(KnownNode::name)
                .toList();
    }

    private static List<PlacementRequest> relocate(List<PlacementRequest> sessions, Map<Owner, NodeName> homes) {
        return sessions.stream()
                .map(it -> it.home() instanceof HomeLocation.Local local && homes.containsKey(it.homeOwner())
                        ? it.with(
                                new HomeLocation.Local(Optional.ofNullable(homes.get(it.homeOwner())), local.storage()))
                        : it)
                .toList();
    }

    private boolean placeAll(List<PlacementRequest> sessions) {
        Map<NodeName, NodeLoad> newLoads = new HashMap<>(loads);
        for (PlacementRequest request : sessions) {
            Optional<NodeName> emptiest = nodes.bestPrepared(request).stream()
                    .map(node -> Map.entry(node.name(), newLoads.getOrDefault(node.name(), node.load())))
                    .filter(node -> request.fitsIn(node.getValue()))
                    .min(Comparator.comparingLong(node -> request.utilizationOf(node.getValue())))
                    .map(Map.Entry::getKey);
            if (emptiest.isEmpty()) return false;
            newLoads.computeIfPresent(emptiest.get(), (_, load) -> load.plus(request.chargeOn(load)));
        }
        loads = newLoads;
        for (PlacementRequest request : sessions)
            if (request.home() instanceof HomeLocation.Local local)
                local.node().ifPresent(node -> homesInUse.put(request.homeOwner(), node));
        return true;
    }
}
