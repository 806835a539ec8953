package org.carrel.cluster.content;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.cluster.Node;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;

/// Chooses the nodes to download from.
/// @param followed the nodes whose records this node follows
public record ContentPeers(Supplier<View> view, Nodes nodes, Supplier<List<Node>> followed) {
    public static final ContentPeers NONE = new ContentPeers(
            () -> View.EMPTY,
            _ -> {
                throw new IOException("this node is still starting");
            },
            List::of);

    /// @param name describes the node in messages
    record Holder(String name, ContentSource source) {}

    /// Returns the nodes to ask, in order.
    List<Holder> holders(ContentArea area, Optional<String> origin) {
        // A node that lags behind a revision closes apps, so it cannot wait for the membership. After a start or a
        // partition, the records arrive several seconds before their node is listed.
        boolean isUrgent = area != ContentArea.ARCHIVES;
        List<Holder> members = reachable().stream()
                .filter(node -> !isUrgent || node.hint().isPresent())
                .sorted(Comparator.comparing((OtherNode node) -> node.hint().isEmpty())
                        .thenComparing(
                                node -> !origin.equals(Optional.of(node.name().value()))))
                .map(node -> new Holder(
                        "node " + node.name(),
                        (_, digest, offset) ->
                                nodes.at(node.name()).api(ContentSource.class).piece(area, digest, offset)))
                .toList();
        // A node that has just started may be given a run before it lists any member.
        if (!isUrgent && !members.isEmpty()) return members;
        Stream<Holder> unlisted = followed.get().stream()
                .map(node -> new Holder(
                        "another node",
                        (_, digest, offset) -> node.api(ContentSource.class).piece(area, digest, offset)));
        return Stream.concat(members.stream(), unlisted).toList();
    }

    /// Returns the other nodes that are not marked as unreachable, in random order.
    public List<OtherNode> reachable() {
        List<OtherNode> others = new ArrayList<>(view.get().others().values());
        others.removeIf(node -> node.state() == OtherNode.State.UNREACHABLE);
        Collections.shuffle(others);
        return others;
    }
}
