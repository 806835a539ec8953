package org.carrel.cluster.rpc;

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
    /// The time that a restarted node has to rejoin. A node that takes longer has another problem, which an
    /// administrator must be able to see.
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

    /// Returns whether the node's peer port recently started to respond, after the membership protocol lost contact
    /// with the node. This never happens for a node that is down.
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
