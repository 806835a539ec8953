package org.carrel.domain.placement;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner.Role;

/// Distributes an app's warm sessions across the cluster, in proportion to each node's capacity. All nodes with the
/// same view of the cluster compute the same result, so they need not coordinate.
public final class WarmSessionDistribution {
    private WarmSessionDistribution() {}

    /// @param placementRequest the requirements that apply to every session of the app
    /// @return the number of warm sessions for each eligible node, from 0 to the cluster's target
    public static Map<NodeName, Integer> of(
            KnownNodes knownNodes, PlacementRequest placementRequest, WarmSessionRules warm, Instant now) {
        require(
                placementRequest.key().owner().is(Role.WARM),
                "this session key does not belong to a warm (pre-started) session: " + placementRequest.key());
        int wanted = warm.targetCount(used(knownNodes, placementRequest.key().app()), now);
        // The app's rendezvous order breaks ties. Otherwise every app would start on the same node.
        Map<NodeName, NodeLoad> loads = new LinkedHashMap<>(); // Reported loads exclude existing warm sessions.
        for (NodeName node : knownNodes.candidates(placementRequest))
            loads.put(node, knownNodes.member(node).orElseThrow().load());
        Map<NodeName, Integer> shares = new LinkedHashMap<>();
        loads.keySet().forEach(node -> shares.put(node, 0));
        for (int assigned = 0; assigned < wanted; assigned++) {
            Optional<NodeName> emptiest = loads.entrySet().stream()
                    .filter(node -> placementRequest.fitsIn(node.getValue().withIdleAwake()))
                    .min(Comparator.comparingDouble(node -> (shares.getOrDefault(node.getKey(), 0) + 1.0)
                            / node.getValue().weightFor(placementRequest.demand())))
                    .map(Map.Entry::getKey);
            if (emptiest.isEmpty()) break;
            shares.merge(emptiest.get(), 1, Integer::sum);
            loads.computeIfPresent(emptiest.get(), (_, load) -> load.plus(placementRequest.chargeOn(load)));
        }
        return shares;
    }

    /// Counts the app's sessions that are in use. For shared sessions, the processes are counted instead of their
    /// users.
    private static int used(KnownNodes knownNodes, AppId app) {
        int shared = 0;
        int used = 0;
        for (KnownNode member : knownNodes.members())
            for (SessionKey key : member.keys().orElse(Set.of()))
                if (key.app().equals(app) && key.owner().is(Role.SHARED)) shared++;
                else if (key.app().equals(app)
                        && !key.owner().is(Role.WARM)
                        && !key.owner().is(Role.ITSELF)) used++;
        return shared > 0 ? shared : used;
    }
}
