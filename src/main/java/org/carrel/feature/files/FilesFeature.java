package org.carrel.feature.files;

import java.util.Optional;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.View;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.DiskWrites;
import org.carrel.feature.files.api.GroupFolders;
import org.carrel.feature.files.api.WriteLimits;
import org.carrel.feature.files.service.ClusterFileManager;
import org.carrel.feature.files.service.ClusterFiles;
import org.carrel.feature.files.service.FileRouter;
import org.carrel.feature.files.service.LocalNodeFiles;
import org.carrel.feature.files.service.NodeFiles;
import org.carrel.feature.files.service.RemoteNodeFiles;
import org.carrel.feature.files.web.MyFiles;
import org.carrel.feature.homes.api.HomeGuard;
import org.carrel.feature.homes.api.HomeLocator;
import org.carrel.feature.homes.api.ReplicaLocator;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.server.AppServices;
import org.carrel.server.ClusterServices;
import org.carrel.server.Feature;
import org.carrel.server.NodeContext;

/// Gives users and other features access to home directories without a session.
public final class FilesFeature implements Feature {
    @Override
    public void addCalls(NodeProtocol protocol) {
        RemoteNodeFiles.addTo(protocol);
    }

    @Override
    public Startup open(NodeContext node) {
        ClusterFiles files =
                new ClusterFiles(() -> node.extensions.find(WriteLimits.class).orElse(WriteLimits.NONE));
        node.extensions.provide(AccountFiles.class, files);
        return running -> {
            GroupFolders folders = node.extensions.find(GroupFolders.class).orElse(GroupFolders.NONE);
            files.start(startNode(node, running.cluster(), folders));
            MyFiles.start(node, running.web(), new ClusterFileManager(files), folders);
        };
    }

    private static FileRouter startNode(NodeContext node, ClusterServices cluster, GroupFolders folders) {
        HomeLocator locator = node.extensions.require(HomeLocator.class);
        boolean storesHomes = cluster.roles().contains(Role.AGENT)
                && node.settings.node().engine().isEmpty();
        if (storesHomes) {
            LocalNodeFiles.Parts parts = new LocalNodeFiles.Parts(
                    node.apps.processLauncher.fileWorkers(),
                    node.apps.processLauncher.homes(),
                    node.extensions.require(HomeGuard.class),
                    locator,
                    node.users.registry,
                    folders,
                    node.extensions.find(WriteLimits.class).orElse(WriteLimits.NONE),
                    node.extensions.find(DiskWrites.class).orElse(DiskWrites.NONE),
                    () -> rank(node.apps, cluster.views.current()),
                    LocalNodeFiles.QUEUE_TIMEOUT);
            node.extensions.provide(NodeFiles.class, node.closer.add(new LocalNodeFiles(parts)));
        }
        boolean reachesAllHomes =
                storesHomes && node.settings.storage().sharedHomes().isPresent();
        return new FileRouter(
                node.users.registry,
                locator,
                node.extensions.require(ReplicaLocator.class),
                cluster.views,
                cluster.nodes,
                reachesAllHomes ? Optional.of(node.settings.node().name()) : Optional.empty(),
                NodeFiles.Purpose.TRANSFER,
                folders,
                Optional.empty());
    }

    /// A home ties its user's sessions to one node, so it belongs on a node that can run many of the apps that keep
    /// files.
    private static int rank(AppServices apps, View view) {
        if (view.nodes().stream().anyMatch(NodeFacts::draining)) return -1;
        return (int) apps.catalog().entries().stream()
                .filter(entry -> entry.problem().isEmpty())
                .map(AppCatalog.Entry::app)
                .filter(app -> apps.kinds.keepsFiles(app) && app.storage().isEmpty() && !app.runsOnEngine())
                .count();
    }
}
