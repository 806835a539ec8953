package org.carrel.feature.homes.model;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.Eligibility;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.placement.PlacementStrategy;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;

/// A waiting start, as far as it matters for the decision to move its home.
/// @param owner whose directory the session uses
/// @param charges what the session costs on each node that could run it, if the home were there
/// @param homeProblem why the home's node is not among those nodes, if a move is the remedy
/// @param expectedWait how long the start would probably wait for room on the home's node
/// @param balances false if the cluster packs its sessions onto few nodes
public record MoveRequest(
        Owner owner,
        SessionKey key,
        Map<NodeName, Resources> charges,
        Optional<MoveReason> homeProblem,
        Duration expectedWait,
        boolean balances) {
    public MoveRequest {
        charges = Map.copyOf(charges);
    }

    /// Returns empty if the home must not move for this request, whatever the load is.
    public static Optional<MoveRequest> of(PlacementRequest request, KnownNodes nodes, Duration expectedWait) {
        if (request.chosen().isPresent() || !(request.home() instanceof HomeLocation.Local local))
            return Optional.empty();
        Optional<KnownNode> home = local.node().flatMap(nodes::member).filter(KnownNode::isUp);
        if (home.isEmpty()) return Optional.empty();
        Map<NodeName, Resources> charges = new HashMap<>();
        for (KnownNode node : nodes.bestPrepared(request.with(HomeLocation.SHARED)))
            charges.put(node.name(), request.chargeOn(node.load()));
        if (Eligibility.of(home.get(), request).isEmpty())
            charges.put(home.get().name(), request.chargeOn(home.get().load()));
        Optional<MoveReason> problem = problemOf(home.get(), request);
        // A node may lack the app for a few seconds after the app was published.
        if (problem.isEmpty() && !charges.containsKey(home.get().name())) return Optional.empty();
        boolean balances = !request.strategy().equals(PlacementStrategy.PACK);
        return Optional.of(
                new MoveRequest(request.homeOwner(), request.key(), charges, problem, expectedWait, balances));
    }

    private static Optional<MoveReason> problemOf(KnownNode home, PlacementRequest request) {
        if (home.draining()) return Optional.of(MoveReason.DRAINING);
        boolean isSuitable =
                home.labels().entrySet().containsAll(request.labels().entrySet())
                        && home.load().fitsWhenEmpty(request.demand(), request.guarantees());
        // A node that has not reported yet has neither labels nor capacity.
        return isSuitable || home.keys().isEmpty() && home.load().capacity().sessions() == 0
                ? Optional.empty()
                : Optional.of(MoveReason.UNSUITABLE);
    }
}
