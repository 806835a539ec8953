package org.carrel.server;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.NodeId;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.ShutOuts;
import org.carrel.cluster.view.Views;
import org.carrel.cluster.trust.ShutOutList;
import org.carrel.cluster.trust.ShutOutList.Word;
import org.carrel.cluster.trust.Trust;

/// Shuts machines out of the cluster, where its private key is. A node that is alone knows no other.
final class ClusterShutOuts implements ShutOuts {
    private static final Answer NO_KEY =
            new Answer.Impossible("this node does not have the cluster's private key, because it"
                    + " joined with a token; run the command on a node that has the key");

    private final Optional<Trust> trust;
    private final Views members;

    /// @param members where names are looked up
    ClusterShutOuts(Optional<Trust> trust, Views members) {
        this.trust = trust;
        this.members = members;
    }

    @Override
    public List<One> present() {
        return trust.stream()
                .flatMap(it -> it.shutOut().words().stream())
                .filter(Word::out)
                .sorted(Comparator.comparingLong(Word::at).reversed())
                .map(ClusterShutOuts::one)
                .toList();
    }

    @Override
    public Answer shutOut(String node) throws IOException {
        Optional<OtherNode> member = members.current().others().values().stream()
                .filter(other ->
                        other.name().value().equals(node) || other.id().value().equals(node))
                .findFirst();
        Optional<NodeId> id = member.map(OtherNode::id).or(() -> id(node));
        if (id.isEmpty() || trust.isEmpty()) return new Answer.Unknown();
        if (id.get().equals(trust.get().node()))
            return new Answer.Impossible("a node cannot revoke itself; run the command on another node");
        String name = member.map(other -> other.name().value()).orElse(node);
        return say(id.get(), name, true);
    }

    @Override
    public Answer letIn(String node) throws IOException {
        List<One> meant = present().stream()
                .filter(one -> one.node().value().equals(node) || one.name().equals(node))
                .toList();
        if (meant.isEmpty()) return new Answer.Unknown();
        if (meant.size() > 1)
            return new Answer.Impossible("several revoked nodes have this name; specify the node by its ID");
        return say(meant.getFirst().node(), meant.getFirst().name(), false);
    }

    private Answer say(NodeId id, String name, boolean out) throws IOException {
        ShutOutList list = trust.orElseThrow().shutOut();
        if (!list.canSay()) return NO_KEY;
        try {
            return new Answer.Done(one(list.say(id, name, out)));
        } catch (IllegalStateException full) {
            return new Answer.Impossible(String.valueOf(full.getMessage()));
        }
    }

    private static Optional<NodeId> id(String text) {
        try {
            return Optional.of(new NodeId(text));
        } catch (IllegalArgumentException name) {
            return Optional.empty();
        }
    }

    private static One one(Word word) {
        return new One(word.node(), word.name(), word.since());
    }
}
