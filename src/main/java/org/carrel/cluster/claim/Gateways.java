package org.carrel.cluster.claim;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;

/// The gateways that respond to this node, which are the candidates for a [ClusterTask].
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

    /// Returns whether every responding member has reported its roles. Until then, [#reachable] may lack a gateway.
    public boolean knowsAllRoles() {
        return knowsAllRoles(views.current());
    }

    public static boolean knowsAllRoles(View view) {
        return view.others().values().stream()
                .allMatch(it -> it.hint().isPresent() || it.state() == OtherNode.State.UNREACHABLE);
    }
}
