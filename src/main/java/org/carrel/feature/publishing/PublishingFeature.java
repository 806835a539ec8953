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
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.service.ArchiveStore;
import org.carrel.feature.publishing.service.Builds;
import org.carrel.feature.publishing.service.Deployments;
import org.carrel.feature.publishing.service.ObsoleteAppSessions;
import org.carrel.feature.publishing.service.OtherDesks;
import org.carrel.feature.publishing.service.OwnPublishDesk;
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
import org.carrel.launch.Launcher;
import org.carrel.server.ClusterServices;
import org.carrel.server.Launchers;
import org.carrel.session.agent.Agent;

/// Published apps on this node. Opened in three steps, since the agent needs their catalog, a build needs the agent,
/// and a deployment needs the cluster.
public final class PublishingFeature implements AutoCloseable {
    private static final String ARCHIVES = "archives";

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Settings settings;
    private final InstantSource time;
    private final OtherDesks others = new OtherDesks();
    private final PublishedAppStore book;
    private final ArchiveStore archives;
    private final ReleaseFiles files;
    private final Toolchain toolchain;
    private final ReleaseKeeper keeper;
    public final PublishedCatalog catalog;

    /// @param groups of a user, now
    public PublishingFeature(
            Settings settings,
            AppCatalog ofSettings,
            Launcher launcher,
            PublishedAppStore book,
            Function<Owner, Set<String>> groups,
            InstantSource time)
            throws IOException {
        this.settings = settings;
        this.time = time;
        PublishingRules rules = settings.publishing();
        Path kept = Launchers.publishingDirectory(settings);
        Path unpacked = Launchers.publishedDirectory(settings);
        this.book = book;
        archives = new ArchiveStore(
                kept.resolve(ARCHIVES), rules.sizeBytes(), 2 * settings.limits().diskReserveBytes());
        toolchain = LocalToolchain.open(
                launcher,
                Launchers.agentDirectory(settings).resolve("builds"),
                settings.runDirectory(),
                unpacked,
                rules,
                time);
        files = new ReleaseFiles(unpacked, archives, time);
        keeper = open(new ReleaseKeeper(book, archives, files, toolchain, others, runsSessions()));
        catalog = new PublishedCatalog(
                new PublishedCatalog.Parts(ofSettings, book, files, keeper, toolchain, rules, groups, isPathMode()));
    }

    /// What this node answers. To be closed before the agent.
    public OwnPublishDesk desk(Agent agent) {
        TrialStart trial = new TrialStart(catalog, agent::begin, agent, time);
        trial.endLeft(agent.current());
        Builds builds = new Builds(new Builds.Parts(
                settings.node().name(), archives, files, toolchain, trial, others, settings.publishing(), time));
        return new OwnPublishDesk(archives, keeper, builds);
    }

    /// What users ask.
    public Publishing serve(Agent agent, ClusterServices cluster, Audit audit) {
        others.join(cluster.views, cluster.nodes);
        ObsoleteAppSessions obsolete = new ObsoleteAppSessions(catalog, agent, agent);
        keeper.open(new ReleaseSweep(book, archives, files, agent::directories, time), () -> {
            obsolete.run();
            book.tidy(cluster.isGateway());
        });
        SharedBook shared = new SharedBook(book, others);
        Deployments deployments = open(new Deployments(new Deployments.Parts(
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
                audit,
                time));
    }

    public Troubles troubles() {
        return () -> Stream.concat(book.present().stream(), keeper.present().stream())
                .toList();
    }

    private boolean runsSessions() {
        return settings.node().roles().contains(Role.AGENT);
    }

    private boolean isPathMode() {
        return settings.contentDomain().isEmpty();
    }

    private <T extends AutoCloseable> T open(T part) {
        opened.push(part);
        return part;
    }

    @Override
    public void close() {
        Closer failures = new Closer("closing");
        while (!opened.isEmpty()) failures.run(opened.pop()::close);
        failures.report();
    }
}
