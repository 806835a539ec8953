package org.carrel.web.rest;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.HappenedInfo;
import org.carrel.api.NodeInfo;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;
import org.jspecify.annotations.Nullable;

/// Records changes to the cluster's nodes, such as restarts, so that the portal's cluster map can show past events.
/// Recording begins when this process starts, and runs on a single thread. The timeline keeps at most `MAX_EVENTS`
/// events, newest first.
public final class NodeTimeline implements AutoCloseable {
    static final int MAX_EVENTS = 500;

    private final NodeMapper mapper;
    private final InstantSource time;
    private final Deque<HappenedInfo> events = new ArrayDeque<>();
    private final Map<String, NodeInfo> known = new HashMap<>();
    private final ViewFollower views;

    public NodeTimeline(Views views, NodeMapper mapper, InstantSource time) {
        this.mapper = mapper;
        this.time = time;
        update(views.current());
        this.views = new ViewFollower("timeline", views, this::update);
    }

    synchronized void update(View view) {
        Map<String, NodeInfo> present = new HashMap<>();
        mapper.all(view).forEach(node -> present.put(node.name(), node));
        for (Iterator<String> names = known.keySet().iterator(); names.hasNext(); ) {
            String name = names.next();
            if (present.containsKey(name)) continue;
            add(name, "gone", null, null);
            names.remove();
        }
        present.forEach((name, now) -> recordChanges(Optional.ofNullable(known.put(name, now)), now));
    }

    private void recordChanges(Optional<NodeInfo> before, NodeInfo now) {
        if (before.isEmpty()) {
            add(now.name(), "seen", now.state(), null);
            return;
        }
        NodeInfo then = before.get();
        boolean hadNotReported = then.since().equals(Instant.EPOCH);
        if (!then.state().equals(now.state())) add(now.name(), "became", now.state(), null);
        else if (!hadNotReported && !then.since().equals(now.since())) add(now.name(), "restarted", null, null);
        if (!then.version().isEmpty() && !then.version().equals(now.version()))
            add(now.name(), "version", null, now.version());
    }

    private void add(String node, String eventType, @Nullable String state, @Nullable String version) {
        events.addFirst(new HappenedInfo(time.instant(), node, eventType, state, version));
        if (events.size() > MAX_EVENTS) events.removeLast();
    }

    synchronized List<HappenedInfo> events() {
        return List.copyOf(events);
    }

    @Override
    public void close() {
        views.close();
    }
}
