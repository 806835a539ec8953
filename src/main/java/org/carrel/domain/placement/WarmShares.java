package org.carrel.domain.placement;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Warm;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner.Role;

/// How the warm sessions that a cluster is to have of an app are shared out: each goes to the node that has the fewest
/// for its size. Every node that knows the same members reckons the same, so nobody has to agree with anybody.
public final class WarmShares {
    private WarmShares() {}

    /// @param placementRequest what a node must have and be, for any session of the app
    /// @return of each eligible node that has room for one, 0 to `warm.wanted(…)`
    public static Map<NodeName, Integer> of(
            KnownNodes knownNodes, PlacementRequest placementRequest, Warm warm, Instant now) {
        require(
                placementRequest.key().owner().is(Role.WARM),
                "this session key does not belong to a warm (pre-started) session: " + placementRequest.key());
        int wanted = warm.wanted(used(knownNodes, placementRequest.key().app()), now);
        // in the order of the app, which decides between equals: else every app would begin at the same node
        Map<NodeName, NodeLoad> loads = new LinkedHashMap<>(); // told without the warm sessions there are
        for (NodeName node : knownNodes.candidates(placementRequest))
            loads.put(node, knownNodes.member(node).orElseThrow().load());
        Map<NodeName, Integer> shares = new LinkedHashMap<>();
        loads.keySet().forEach(node -> shares.put(node, 0));
        for (int dealt = 0; dealt < wanted; dealt++) {
            Optional<NodeName> least = loads.entrySet().stream()
                    .filter(node -> node.getValue().fits(placementRequest.demand()))
                    .min(Comparator.comparingDouble(node -> (shares.getOrDefault(node.getKey(), 0) + 1.0)
                            / node.getValue().weightFor(placementRequest.demand())))
                    .map(Map.Entry::getKey);
            if (least.isEmpty()) break;
            shares.merge(least.get(), 1, Integer::sum);
            loads.computeIfPresent(least.get(), (_, load) -> load.plus(placementRequest.demand()));
        }
        return shares;
    }

    /// Of those who share sessions these count, not the users in them.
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
