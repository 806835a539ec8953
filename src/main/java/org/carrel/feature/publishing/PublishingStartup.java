package org.carrel.feature.publishing;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.carrel.base.Closer;
import org.carrel.base.Troubles;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.trust.Role;
import org.carrel.config.Settings;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.user.Owner;
import org.carrel.feature.publishing.build.LocalToolchain;
import org.carrel.feature.publishing.connect.ConnectFace;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.service.ArchiveStore;
import org.carrel.feature.publishing.service.Builds;
import org.carrel.feature.publishing.service.Deployments;
import org.carrel.feature.publishing.service.ObsoleteAppSessions;
import org.carrel.feature.publishing.service.OtherDesks;
import org.carrel.feature.publishing.service.OwnPublishDesk;
import org.carrel.feature.publishing.service.PublishDesk;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.service.PublishedApps;
import org.carrel.feature.publishing.service.PublishedCatalog;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.feature.publishing.service.ReleaseFiles;
import org.carrel.feature.publishing.service.ReleaseKeeper;
import org.carrel.feature.publishing.service.ReleaseSweep;
import org.carrel.feature.publishing.service.SharedBook;
import org.carrel.feature.publishing.service.Toolchain;
import org.carrel.feature.publishing.service.TrialStart;
import org.carrel.feature.publishing.web.PublishedMapper;
import org.carrel.feature.publishing.web.PublishedResources;
import org.carrel.launch.Launcher;
import org.carrel.server.ClusterServices;
import org.carrel.server.Feature;
import org.carrel.server.Launchers;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;
import org.carrel.server.SessionServices;
import org.carrel.server.WebServices;
import org.carrel.session.access.PathModeRule;
import org.carrel.session.agent.Agent;

/// Opens publishing on one node. This takes three steps, because the agent needs the catalog of published apps, a build
/// needs the agent, and a deployment needs the cluster.
final class PublishingStartup implements Feature.Startup {
private static final String ARCHIVES = "archives";

    private final NodeContext node;
    private final Settings settings;
    private final InstantSource time;
    private final OtherDesks others = new OtherDesks();
    private final PublishedAppStore store;
    private final ArchiveStore archives;
    private final ReleaseFiles files;
    private final Toolchain toolchain;
    private final ReleaseKeeper keeper;
    private final PublishedCatalog catalog;

PublishingStartup(NodeContext node, PublishedAppStore store) throws IOException { this.node = node; settings = node.settings; time = node.time;
PublishingRules rules = settings.publishing();
        Path kept = Launchers.publishingDirectory(settings);
        Path unpacked = Launchers.publishedDirectory(settings);
        this.store = store;
        archives = new ArchiveStore(
                kept.resolve(ARCHIVES), rules.sizeBytes(), 2 * settings.limits().diskReserveBytes());
        toolchain = LocalToolchain.open(
                node.apps.processLauncher,
                Launchers.agentDirectory(settings).resolve("builds"),
                settings.runDirectory(),
                unpacked,
                rules,
                time);
        files = new ReleaseFiles(unpacked, archives, time);
        keeper = node.closer.add(new ReleaseKeeper(store, archives, files, toolchain, others, runsSessions()));
        catalog = new PublishedCatalog(
                new PublishedCatalog.Parts(node.apps.catalog(), store, files, keeper, toolchain, rules, node.users.directory::groupsOf, isPathMode()));
node.apps.extendCatalog(catalog);
node.extensions.provide(PathModeRule.class, catalog);
node.extensions.provide(Troubles.class, store::present);
node.extensions.provide(Troubles.class, keeper::present);
    }

    @Override public void attach(SessionServices sessions) {
Agent agent = sessions.agent;
TrialStart trial = new TrialStart(catalog, agent::begin, agent, time);
        trial.endLeft(agent.current());
        Builds builds = new Builds(new Builds.Parts(
                settings.node().name(), archives, files, toolchain, trial, others, settings.publishing(), time));
        node.extensions.provide(PublishDesk.class, new OwnPublishDesk(archives, keeper, node.closer.add(builds)));
    }

    @Override public void start(RunningNode running) {
Publishing publishing = serve(running.sessions().agent, running.cluster());
node.extensions.provide(Publishing.class, publishing);
WebServices web = running.web();
PublishedMapper mapper = new PublishedMapper(publishing, node.apps.catalog());
web.addRoutes(new PublishedResources(publishing, mapper, node.users::canSignIn, node.users::all).routes());
web.addCompatibilityApi(ConnectFace::knows, _ -> new ConnectFace(publishing, node.users.auth.identities(), InstantSource.system()));
}

private Publishing serve(Agent agent, ClusterServices cluster) {
others.join(cluster.views, cluster.nodes);
        ObsoleteAppSessions obsolete = new ObsoleteAppSessions(catalog, agent, agent);
        keeper.open(new ReleaseSweep(store, archives, files, agent::directories, time), () -> {
            obsolete.run();
            store.tidy(cluster.isGateway());
        });
        SharedBook shared = new SharedBook(store, others);
        Deployments deployments = node.closer.add(new Deployments(new Deployments.Parts(
                settings.node().name(), runsSessions(), shared, archives, settings.publishing(), time)));
        if (cluster.isGateway()) deployments.resume();
        return new PublishedApps(new PublishedApps.Parts(
                shared,
                catalog,
                archives,
                toolchain,
                deployments,
                cluster.sessions,
                settings.publishing(),
                cluster::isGateway,
                isPathMode(),
                node.audit,
                time));
    }

    private boolean runsSessions() {
        return settings.node().roles().contains(Role.AGENT);
    }

    private boolean isPathMode() {
        return settings.contentDomain().isEmpty();
    }

}
