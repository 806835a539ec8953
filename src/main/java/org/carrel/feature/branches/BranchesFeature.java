package org.carrel.feature.branches;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.base.AlertSource;
import org.carrel.base.Loop;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.trust.Role;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.server.ClusterServices;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;

/// Deploys apps from Git branches (ADR 78). This feature starts no thread unless an app has a `branch` setting.
public final class BranchesFeature implements Feature {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(new Subcommand("branches", CommandGroup.ADMINISTRATORS, 26, BranchesCommand::new));
    }

    @Override
    public void addCalls(NodeProtocol protocol) {
        protocol.add(BranchReports.CALL);
        protocol.addClient(
                BranchReports.class,
                "Git branches",
                node -> () -> node.call(BranchReports.CALL, new BranchReports.Request(), BranchReports.TIMEOUT));
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        BranchStore store = new BranchStore(node.store.map(BranchRecord.TYPE));
        LocalBranches local = new LocalBranches(
                node.settings.node().name(),
                node.settings.node().roles().contains(Role.AGENT),
                node.apps.sources,
                store);
        node.apps.sources.enableBranches(app -> store.get(app).commits());
        node.extensions.provide(BranchReports.class, local);

        return running -> {
            ClusterServices cluster = running.cluster();
            Nodes listed = cluster.nodes.withoutWaiting();
            ClusterReport.Query reports = () -> collect(cluster, cluster.nodes, BranchReports.TIMEOUT);
            ClusterReport.Query reportsNow = () -> collect(cluster, listed, BranchReports.TIMEOUT);
            node.extensions.provide(
                    AlertSource.class,
                    new BranchAlerts(
                            node.apps.configured,
                            store,
                            () -> collect(cluster, listed, BranchAlerts.TIMEOUT),
                            node.store::isGateway));
            running.web()
                    .addRoutes(
                            new BranchResources(node.apps.configured, store, reports, node.store::isGateway, node.audit)
                                    .routes());
            // Other nodes compare the time of a lookup with their own clocks, so it must be the wall clock's time.
            follow(
                    node,
                    running,
                    node.closer.add(new BranchFollower(local, reportsNow, node.audit, InstantSource.system())));
        };
    }

    private static void follow(NodeContext node, RunningNode running, BranchFollower follower) {
        AtomicBoolean isFirstRun = new AtomicBoolean(true);
        Loop loop = node.closer.add(Loop.onDemand("branches", RETRY_INTERVAL, () -> {
            // A new gateway must not choose a commit before it has received the cluster's choice.
            if (isFirstRun.getAndSet(false)) running.awaitSharedState().run();
            if (node.store.isGateway()) follower.advance();
            return false;
        }));
        node.apps.sources.onBranchCheck(loop::request);
    }

    private static ClusterReport collect(ClusterServices cluster, Nodes nodes, Duration timeout)
            throws InterruptedException {
        var responses = nodes.all(
                cluster.views.current(),
                timeout,
                node -> node.api(BranchReports.class).report());
        return new ClusterReport(responses.answers(), cluster.gateways().reachable());
    }
}
