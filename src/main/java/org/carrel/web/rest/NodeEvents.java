package org.carrel.web.rest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.api.NodeInfo;
import org.carrel.base.http.Answer.Event;
import org.carrel.cluster.view.View;

/// Caches the `node` events for the latest cluster snapshot, because all event streams send the same `node` events. An
/// event is serialized again only if its node has changed. This class is thread-safe.
final class NodeEvents {
    private final NodeMapper nodes;
    private volatile Snapshot last = new Snapshot(View.EMPTY, List.of());

    record Entry(NodeInfo node, Event event) {}

    private record Snapshot(View view, List<Entry> nodes) {}

    NodeEvents(NodeMapper nodes) {
        this.nodes = nodes;
    }

    /// Returns the events of all nodes, starting with the local node.
    List<Entry> of(View view) {
        Snapshot known = last;
        return known.view == view ? known.nodes : refresh(view);
    }

    /// Recomputes the events even if `view` is already cached. This picks up changes that a view does not contain,
    /// such as a change to the local node's apps.
    List<Entry> refresh(View view) {
        Map<String, Entry> before = new HashMap<>();
        for (Entry entry : last.nodes) before.put(entry.node.name(), entry);
        List<Entry> now = nodes.all(view).stream()
                .map(node -> before.get(node.name()) instanceof Entry same && same.node.equals(node)
                        ? same
                        : new Entry(node, EventStreams.event("node", node)))
                .toList();
        last = new Snapshot(view, now);
        return now;
    }
}
