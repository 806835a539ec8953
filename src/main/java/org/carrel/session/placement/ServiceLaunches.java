package org.carrel.session.placement;

import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner.Role;
import org.carrel.base.http.Feed;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.cluster.Nodes;
import org.carrel.session.ServiceLauncher;

/// Launches of services from this node, one of an app at a time. Each has a virtual thread; closing breaks them
/// off, and what nodes were told to run they go on running.
public final class ServiceLaunches implements ServiceLauncher, AutoCloseable {
    private final NodeTracker nodeTracker;
    private final AppCatalog appCatalog;
    private final Nodes nodes;
    private final ConcurrentMap<AppId, Thread> underWay = new ConcurrentHashMap<>();

    ServiceLaunches(NodeTracker nodeTracker, AppCatalog appCatalog, Nodes nodes) {
        this.nodeTracker = nodeTracker;
        this.appCatalog = appCatalog;
        this.nodes = nodes;
    }

    @Override
    public Optional<Feed<Step>> launch(AppId app, int copies) {
        StepFeed steps = new StepFeed();
        ServiceLaunch launch = new ServiceLaunch(wanted(app), copies, nodeTracker.current(), nodes, steps);
        Thread thread = Thread.ofVirtual().name("launch-" + app).unstarted(() -> {
            try {
                launch.run();
            } finally {
                underWay.remove(app, Thread.currentThread());
            }
        });
        if (underWay.putIfAbsent(app, thread) != null) return Optional.empty();
        thread.start();
        return Optional.of(steps);
    }

    /// Of an app that isn't in this node's catalogue nobody here knows what it needs: each node that has it decides.
    private PlacementRequest wanted(AppId app) {
        SessionKey key = new SessionKey(Role.SERVICE.of(app.value()), app, SessionKey.DEFAULT_NAME);
        return appCatalog
                .find(app)
                .map(entry -> PlacementRequest.of(key, entry.app().demand())
                        .needing(entry.app().needs()))
                .orElseGet(() -> PlacementRequest.of(key, Resources.NONE));
    }

    @Override
    public void close() {
        underWay.values().forEach(Thread::interrupt);
    }
}
