package org.carrel.web.rest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.web.api.NodeInfo;
import org.carrel.base.http.Answer.Event;
import org.carrel.cluster.view.View;

/// The `node` events of a view, which are the same for all readers: written once, and again only for a node that has
/// changed. Any thread.
final class NodeEvents {
    private final NodeMapper nodes;
    private volatile Written last = new Written(View.EMPTY, List.of());

    record Shown(NodeInfo node, Event event) {}

    private record Written(View view, List<Shown> nodes) {}

    NodeEvents(NodeMapper nodes) {
        this.nodes = nodes;
    }

    /// this node first
    List<Shown> of(View view) {
        Written known = last;
        return known.view == view ? known.nodes : anew(view);
    }

    /// With what has changed beside the view, such as this node's apps.
    List<Shown> anew(View view) {
        Map<String, Shown> before = new HashMap<>();
        for (Shown shown : last.nodes) before.put(shown.node.name(), shown);
        List<Shown> now = nodes.all(view).stream()
                .map(node -> before.get(node.name()) instanceof Shown same && same.node.equals(node)
                        ? same
                        : new Shown(node, EventStreams.event("node", node)))
                .toList();
        last = new Written(view, now);
        return now;
    }
}
