package org.carrel.server;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.carrel.agent.Agent;
import org.carrel.config.Settings;
import org.carrel.domain.publish.PublishingRules;
import org.carrel.domain.user.Owner;
import org.carrel.launch.Launcher;
import org.carrel.port.AppCatalog;
import org.carrel.port.Audit;
import org.carrel.port.Publishing;
import org.carrel.port.Troubles;
import org.carrel.publish.ArchiveStore;
import org.carrel.publish.Builds;
import org.carrel.publish.Deployments;
import org.carrel.publish.ObsoleteAppSessions;
import org.carrel.publish.OtherDesks;
import org.carrel.publish.OwnPublishDesk;
import org.carrel.publish.PublishedAppStore;
import org.carrel.publish.PublishedApps;
import org.carrel.publish.PublishedCatalog;
import org.carrel.publish.ReleaseFiles;
import org.carrel.publish.ReleaseKeeper;
import org.carrel.publish.ReleaseSweep;
import org.carrel.publish.SharedBook;
import org.carrel.publish.Toolchain;
import org.carrel.publish.TrialStart;
import org.carrel.publish.build.LocalToolchain;
import org.carrel.trust.Role;

/// Published apps on this node. Opened in three steps, since the agent needs their catalog, a build needs the agent,
/// and a deployment needs the cluster.
final class PublishingSide implements AutoCloseable {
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
    final PublishedCatalog catalog;

    /// @param groups of a user, now
    PublishingSide(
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
    OwnPublishDesk desk(Agent agent) {
        TrialStart trial = new TrialStart(catalog, agent::begin, agent, time);
        trial.endLeft(agent.current());
        Builds builds = new Builds(new Builds.Parts(
                settings.node().name(), archives, files, toolchain, trial, others, settings.publishing(), time));
        return new OwnPublishDesk(archives, keeper, builds);
    }

    /// What users ask.
    Publishing serve(Agent agent, ClusterSide cluster, Audit audit) {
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

    Troubles troubles() {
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
        Failures failures = new Failures("closing");
        while (!opened.isEmpty()) failures.run(opened.pop()::close);
        failures.report();
    }
}
