package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.cluster.JoinWait;
import org.carrel.cluster.content.ContentPeers;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;

/// Provides access to the [PublishService] of each node in the cluster.
/// @param peers has no nodes until the features start
public record PublishPeers(Supplier<ContentPeers> peers) {
    View view() {
        return peers.get().view().get();
    }

    /// @param name the name of any node, including this one
    PublishService at(NodeName name) throws IOException {
        return peers.get().nodes().at(name).api(PublishService.class);
    }

    boolean isAnyJoining() {
        return peers.get().nodes().joinWait().isAnyJoining();
    }

    /// Waits for the joining nodes whose roles and versions are not known yet.
    void awaitRoles() throws InterruptedException {
        JoinWait joinWait = peers.get().nodes().joinWait();
        joinWait.awaitWhile(() -> joinWait.hasUnlisted() || joinWait.lacksReport());
    }

    void awaitJoiningNodes() throws InterruptedException {
        peers.get().nodes().joinWait().awaitWhile(this::isAnyJoining);
    }

    /// Returns the other nodes that are not marked as unreachable, in random order.
    List<OtherNode> reachableNodes() {
        return peers.get().reachable();
    }

    /// Returns whether the cluster has other nodes, reachable or not.
    boolean exist() {
        View view = view();
        return !view.others().isEmpty()
                || !view.absent().isEmpty()
                || !peers.get().followed().get().isEmpty();
    }

    /// Returns this node's position among all nodes, ordered by name.
    int position() {
        View view = view();
        String name =
                view.nodes().stream().map(it -> it.name().value()).findFirst().orElse("");
        return (int) Stream.concat(view.others().keySet().stream(), view.absent().stream())
                .filter(it -> it.value().compareTo(name) < 0)
                .count();
    }

    /// Returns whether this node has an engine.
    public boolean hasLocalEngine() {
        return view().nodes().stream().anyMatch(NodeFacts::hasEngine);
    }

    public boolean isUnreachable(NodeName name) {
        OtherNode node = view().others().get(name);
        return node != null && node.state() == OtherNode.State.UNREACHABLE;
    }
}
