package org.carrel.server;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.carrel.cluster.NodeRevocationService;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.RevokedNodeList;
import org.carrel.cluster.trust.RevokedNodeList.RevocationDecision;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeId;

/// Revokes and readmits nodes. This works only on a node that has the cluster's private key. On a standalone node,
/// every other node is reported as unknown.
/// @param members is used to look up nodes by name
record ClusterNodeRevocations(Optional<ClusterTrust> trust, Views members) implements NodeRevocationService {
    private static final Answer NO_KEY =
            new Answer.Impossible("this node does not have the cluster's private key, because it"
                    + " joined with a token; run the command on a node that has the key");

    @Override
    public List<RevokedNode> present() {
        return trust.stream()
                .flatMap(it -> it.revokedNodes().decisions().stream())
                .filter(RevocationDecision::out)
                .sorted(Comparator.comparingLong(RevocationDecision::at).reversed())
                .map(ClusterNodeRevocations::toRevokedNode)
                .toList();
    }

    @Override
    public Answer revoke(String node) throws IOException {
        Optional<OtherNode> member = members.current().others().values().stream()
                .filter(other ->
                        other.name().value().equals(node) || other.id().value().equals(node))
                .findFirst();
        Optional<NodeId> id = member.map(OtherNode::id).or(() -> parseId(node));
        if (id.isEmpty() || trust.isEmpty()) return new Answer.Unknown();
        if (id.get().equals(trust.get().node()))
            return new Answer.Impossible("a node cannot revoke itself; run the command on another node");
        String name = member.map(other -> other.name().value()).orElse(node);
        return setRevoked(id.get(), name, true);
    }

    @Override
    public Answer readmit(String node) throws IOException {
        List<RevokedNode> matches = present().stream()
                .filter(revokedNode -> revokedNode.node().value().equals(node)
                        || revokedNode.name().equals(node))
                .toList();
        if (matches.isEmpty()) return new Answer.Unknown();
        if (matches.size() > 1)
            return new Answer.Impossible("several revoked nodes have this name; specify the node by its ID");
        return setRevoked(matches.getFirst().node(), matches.getFirst().name(), false);
    }

    private Answer setRevoked(NodeId id, String name, boolean revoked) throws IOException {
        RevokedNodeList list = trust.orElseThrow().revokedNodes();
        if (!list.canRevoke()) return NO_KEY;
        try {
            return new Answer.Done(toRevokedNode(list.setRevoked(id, name, revoked)));
        } catch (IllegalStateException full) {
            return new Answer.Impossible(String.valueOf(full.getMessage()));
        }
    }

    private static Optional<NodeId> parseId(String text) {
        try {
            return Optional.of(new NodeId(text));
        } catch (IllegalArgumentException name) {
            return Optional.empty();
        }
    }

    private static RevokedNode toRevokedNode(RevocationDecision entry) {
        return new RevokedNode(entry.node(), entry.name(), entry.since());
    }
}
