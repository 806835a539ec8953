package org.carrel.cluster.claim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.StableHash;

/// A task that one gateway does for the whole cluster, and the pure rules that choose this gateway. Released versions
/// apply the same rules, so neither the ranking nor the values of an existing task may change.
/// @param id distinguishes tasks of one kind, which spreads them over the gateways
/// @param turn how long a gateway waits for each one before it, or empty if only the first one may take the task
/// @param timeout how long the turns are postponed for a holder that responds, or empty for no limit
public record ClusterTask(String kind, String id, Optional<Duration> turn, Optional<Duration> timeout) {
    public static ClusterTask of(String kind, String id) {
        return new ClusterTask(kind, id, Optional.empty(), Optional.empty());
    }

    /// With turns, a gateway that ignores the task, such as one of an older version, can only delay it.
    public ClusterTask withTurns(Duration length) {
        return new ClusterTask(kind, id, Optional.of(length), timeout);
    }

    public ClusterTask withTimeout(Duration length) {
        return new ClusterTask(kind, id, turn, Optional.of(length));
    }

    /// Sorts the nodes in an order on which all nodes agree. A task that stores no claim goes to the first one.
    public List<NodeName> rank(List<NodeName> nodes) {
        return nodes.stream()
                .sorted(Comparator.comparingLong(node -> StableHash.of(List.of(kind, id, node.value()))))
                .toList();
    }

    /// Returns whether the node may take or keep the task.
    /// @param candidates the responding gateways, without those that are known to be unable to do the task
    /// @param waited how long the node has seen the task due, with no change of the claim or of its validity
    public boolean allows(NodeName node, List<NodeName> candidates, Optional<TaskClaim> claim, Duration waited) {
        if (!candidates.contains(node)) return false;
        if (claim.filter(it -> it.isHeldAmong(candidates)).isEmpty())
            return hasTurn(order(candidates, claim).indexOf(node), waited);
        if (claim.orElseThrow().holder().equals(node)) return true;
        return timeout.isPresent() && hasTurn(rank(candidates).indexOf(node), waited.minus(timeout.get()));
    }

    /// Returns the candidates in the order of their turns: the ranking, starting at or after the last holder.
    public List<NodeName> order(List<NodeName> candidates, Optional<TaskClaim> claim) {
        List<NodeName> order = new ArrayList<>(rank(candidates));
        claim.filter(it -> order.contains(it.holder())).ifPresent(it -> {
            int first = order.indexOf(it.holder()) + (it.state() == TaskClaim.State.FAILED ? 1 : 0);
            Collections.rotate(order, -first);
        });
        return order;
    }

    private boolean hasTurn(int position, Duration waited) {
        if (position == 0) return !waited.isNegative();
        return turn.isPresent() && waited.compareTo(turn.get().multipliedBy(position)) >= 0;
    }
}
