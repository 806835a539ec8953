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
import org.carrel.web.api.HappenedInfo;
import org.carrel.web.api.NodeInfo;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;
import org.jspecify.annotations.Nullable;

/// What has happened to the nodes since this one began, newest first: at most `MOST` things, so that whoever opens the
/// map sees what came before. One thread.
public final class NodeTimeline implements AutoCloseable {
    static final int MOST = 500;

    private final NodeMapper folding;
    private final InstantSource time;
    private final Deque<HappenedInfo> happened = new ArrayDeque<>();
    private final Map<String, NodeInfo> known = new HashMap<>();
    private final ViewFollower views;

    public NodeTimeline(Views views, NodeMapper folding, InstantSource time) {
        this.folding = folding;
        this.time = time;
        take(views.current());
        this.views = new ViewFollower("timeline", views, this::take);
    }

    synchronized void take(View view) {
        Map<String, NodeInfo> present = new HashMap<>();
        folding.all(view).forEach(node -> present.put(node.name(), node));
        for (Iterator<String> names = known.keySet().iterator(); names.hasNext(); ) {
            String name = names.next();
            if (present.containsKey(name)) continue;
            add(name, "gone", null, null);
            names.remove();
        }
        present.forEach((name, now) -> compare(Optional.ofNullable(known.put(name, now)), now));
    }

    private void compare(Optional<NodeInfo> before, NodeInfo now) {
        if (before.isEmpty()) {
            add(now.name(), "seen", now.state(), null);
            return;
        }
        NodeInfo then = before.get();
        boolean wasSilent = then.since().equals(Instant.EPOCH);
        if (!then.state().equals(now.state())) add(now.name(), "became", now.state(), null);
        else if (!wasSilent && !then.since().equals(now.since())) add(now.name(), "restarted", null, null);
        if (!then.version().isEmpty() && !then.version().equals(now.version()))
            add(now.name(), "version", null, now.version());
    }

    private void add(String node, String what, @Nullable String state, @Nullable String version) {
        happened.addFirst(new HappenedInfo(time.instant(), node, what, state, version));
        if (happened.size() > MOST) happened.removeLast();
    }

    synchronized List<HappenedInfo> happened() {
        return List.copyOf(happened);
    }

    @Override
    public void close() {
        views.close();
    }
}
