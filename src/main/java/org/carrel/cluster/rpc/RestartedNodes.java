package org.carrel.cluster.rpc;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.OtherNode.State;

/// Nodes whose program was started anew. They answer at their door at once, while the cluster takes up to half a minute
/// to see that the run before is over: until then they are as much within reach as they were.
final class RestartedNodes {
    /// Who is no member again after this has other troubles, and an administrator must see them.
    static final Duration REJOINING = Duration.ofMinutes(1);

    private RestartedNodes() {}

    /// @param others    by their membership
    /// @param answering since when the doors of nodes have answered without a break
    static Map<NodeName, OtherNode> reachable(
            Map<NodeName, OtherNode> others, Map<NodeId, Instant> answering, Instant now) {
        Map<NodeName, OtherNode> all = new HashMap<>(others);
        all.replaceAll((name, node) -> isRejoining(node, Optional.ofNullable(answering.get(node.id())), now)
                ? node.in(isDraining(node) ? State.DRAINING : State.UP)
                : node);
        return all;
    }

    /// Its door began to answer after the last that its membership was heard of: a dead machine's doesn't.
    private static boolean isRejoining(OtherNode node, Optional<Instant> answering, Instant now) {
        return node.state() == State.UNREACHABLE
                && answering.isPresent()
                && node.silentSince().filter(answering.get()::isAfter).isPresent()
                && now.isBefore(answering.get().plus(REJOINING));
    }

    private static boolean isDraining(OtherNode node) {
        return node.hint()
                .map(OtherNode.Hint::facts)
                .filter(NodeFacts::draining)
                .isPresent();
    }
}
