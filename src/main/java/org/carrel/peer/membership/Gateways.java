package org.carrel.peer.membership;

import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.StableHash;

/// Chooses one of the responding gateways for a job that should run only once in the cluster.
///
/// There is no election. Gateways that have the same view of the cluster make the same choice, but each side of a
/// partition makes its own. A job must therefore tolerate running twice.
/// @param isGateway whether the local node has the gateway role
public record Gateways(NodeName local, BooleanSupplier isGateway, Views views) {
    /// Returns the responding gateways, including the local node if it is a gateway.
    public List<NodeName> reachable() {
        return Stream.concat(
                        Stream.of(local).filter(_ -> isGateway.getAsBoolean()),
                        views.current().others().values().stream()
                                .filter(Gateways::isReachableGateway)
                                .map(OtherNode::name))
                .toList();
    }

    public static boolean isReachableGateway(OtherNode node) {
        return node.state() != OtherNode.State.UNREACHABLE
                && node.hint().filter(hint -> hint.roles().contains("gateway")).isPresent();
    }

    /// Sorts the gateways for one job. The first gateway does the job, and the next one takes over if it fails.
    /// @param kind the kind of job, such as `lookup`
    /// @param id distinguishes jobs of one kind, which spreads them over the gateways
    public static List<NodeName> rank(String kind, String id, List<NodeName> gateways) {
        return gateways.stream()
                .sorted(Comparator.comparingLong(gateway -> StableHash.of(List.of(kind, id, gateway.value()))))
                .toList();
    }
}
