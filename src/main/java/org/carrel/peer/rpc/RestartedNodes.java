package org.carrel.peer.rpc;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.OtherNode.State;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;

/// Treats nodes as reachable while they rejoin the cluster after a restart. A restarted node responds on its peer port
/// immediately, but the cluster needs up to 30 seconds to detect that the previous process has ended.
final class RestartedNodes {
    /// How long a restarted node counts as reachable while it rejoins the cluster. A longer delay indicates a real
    /// problem, so administrators then see the node as unreachable.
    static final Duration REJOIN_TIMEOUT = Duration.ofMinutes(1);

    private RestartedNodes() {}

    /// Returns the nodes, with those that are rejoining marked as reachable.
    /// @param others the other nodes, with their membership state
    /// @param respondingSince for each node, the time since which its peer port has responded without interruption
    static Map<NodeName, OtherNode> reachable(
            Map<NodeName, OtherNode> others, Map<NodeId, Instant> respondingSince, Instant now) {
        Map<NodeName, OtherNode> all = new HashMap<>(others);
        all.replaceAll((name, node) -> isRejoining(node, Optional.ofNullable(respondingSince.get(node.id())), now)
                ? node.withState(isDraining(node) ? State.DRAINING : State.UP)
                : node);
        return all;
    }

    /// Returns whether an unreachable node appears to have restarted. This is the case if the membership protocol
    /// lost contact first, and the node's peer port then began to respond within the last `REJOIN_TIMEOUT`. A node
    /// that is down never meets this condition.
    private static boolean isRejoining(OtherNode node, Optional<Instant> respondingSince, Instant now) {
        return node.state() == State.UNREACHABLE
                && respondingSince.isPresent()
                && node.unreachableSince()
                        .filter(respondingSince.get()::isAfter)
                        .isPresent()
                && now.isBefore(respondingSince.get().plus(REJOIN_TIMEOUT));
    }

    private static boolean isDraining(OtherNode node) {
        return node.hint()
                .map(OtherNode.Hint::facts)
                .filter(NodeFacts::draining)
                .isPresent();
    }
}
