package org.carrel.feature.revisions;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.base.AlertSource;
import org.carrel.base.Loop;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.domain.content.RetryPace;
import org.carrel.domain.machine.NodeName;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;
import org.carrel.server.host.StateDirectory;
import org.carrel.web.rest.ActiveRevisions;

/// Keeps the settings and apps of all nodes the same. Until the first `carrel apply`, this feature does nothing.
public final class RevisionsFeature implements Feature {
    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(new Subcommand("apply", CommandGroup.SERVER, 25, () -> new ApplyCommand(features)));
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        NodeName name = node.settings.node().name();
        if (node.clusterKey.isEmpty())
            return running ->
                    running.web().addRoutes(new RevisionResources(Optional.empty(), name, node.audit).routes());
        ClusterKey key = node.clusterKey.get();
        RevisionRecords records =
                new RevisionRecords(node.store, key, node.identity.orElseThrow().id(), name);
        ContentStore store = new ContentStore(StateDirectory.REVISIONS.in(node.settings), node.content);
        node.extensions.provide(ActiveRevisions.class, records);
        return running -> {
            new RevisionFollower(node, records, store, running.cluster(), running.sessions().agent).start();
            Loop lag = node.closer.add(Loop.onDemand(
                    "revision-lag",
                    RetryPace.URGENT.min(),
                    new LagMonitor(new NodeLag(node, records, store, running.cluster()), node.time)));
            records.subscribe(lag::request);
            node.extensions.provide(AlertSource.class, new RevisionAlerts(records, running.cluster().views::current));
            running.web()
                    .addRoutes(new RevisionResources(
                                    Optional.of(new RevisionService(node, key, records, store, running.cluster())),
                                    name,
                                    node.audit)
                            .routes());
        };
    }
}
