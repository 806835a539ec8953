package org.carrel.tools.demo;

import java.util.Optional;
import org.carrel.server.Feature;
import org.carrel.server.NodeContext;
import org.carrel.web.page.Tab;

/// Adds the card with things to try to Home (ADR 132). Only the demo's first node has this feature, so the card's
/// routes do not exist under `carrel up`.
final class DemoCard implements Feature {
    private final DemoNode me;
    private final DemoNodes others;
    private final boolean hasRsync;
    /// A failed hot restart opens a second server, whose parts replace those of the first.
    private volatile Optional<Parts> parts = Optional.empty();

    private volatile boolean isCanceled;

    private record Parts(LiveDemoCluster cluster, DemoClass students, NodeControls controls) {
        void cancelActions() {
            students.close();
            controls.close();
        }
    }

    /// @param hasRsync whether the nodes can replicate homes
    DemoCard(DemoNode me, DemoNodes others, boolean hasRsync) {
        this.me = me;
        this.others = others;
        this.hasRsync = hasRsync;
    }

    @Override
    public Startup open(NodeContext node) {
        return running -> {
            LiveDemoCluster cluster = new LiveDemoCluster(node, running);
            DemoClass students = node.closer.add(new DemoClass(cluster, DemoClass.DEFAULT_PACE));
            NodeControls controls = node.closer.add(
                    new NodeControls(cluster, others.children(), hasRsync, NodeControls.Timing.DEFAULT));
            parts = Optional.of(new Parts(cluster, students, controls));
            running.web().addRoutes(new DemoResources(me, cluster, students, controls).routes());
            running.web().responses.writer().addScript("home", "democard.js");
            running.web().addTab(Tab.main("cluster", 50));
        };
    }

    /// Call this method when the server accepts requests, and before anything uses a home.
    void placeHomes() throws InterruptedException {
        LiveDemoCluster cluster = parts.orElseThrow().cluster();
        if (me.nodeCount() > 1 && cluster.editor().isPresent()) new DemoHomes(cluster, me, others.children()).place();
    }

    /// Keeps the controls from starting sessions or killing a node while the demo shuts down.
    void cancelActions() {
        isCanceled = true;
        parts.ifPresent(Parts::cancelActions);
    }

    boolean isCanceled() {
        return isCanceled;
    }
}
