package org.carrel.feature.folders;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.carrel.auth.identity.RightsByName;
import org.carrel.base.AlertSource;
import org.carrel.base.Loop;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.cluster.content.ArchiveLimit;
import org.carrel.cluster.content.ContentArea;
import org.carrel.cluster.content.SharedContent;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.config.SettingsSection;
import org.carrel.domain.content.RetryPace;
import org.carrel.feature.files.api.GroupFolders;
import org.carrel.feature.homes.api.AttachedHomes;
import org.carrel.feature.homes.api.HomeAlerts;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;
import org.carrel.server.host.StateDirectory;
import org.carrel.session.agent.Agent;
import org.carrel.session.agent.steps.NamedUsers;
import org.carrel.session.agent.steps.StartupStep;

/// Gives the members of a group shared folders in their sessions (docs/adr/0069).
public final class FoldersFeature implements Feature {
    private static final Duration MEMBERSHIP_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration STORAGE_CHECK_INTERVAL = Duration.ofSeconds(3);
    private static final Duration DELETION_RETRY_INTERVAL = Duration.ofMinutes(1);

    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(FoldersSection.SECTION);
    }

    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(new Subcommand("folder", CommandGroup.PUBLISHERS, 40, FolderCommand::new));
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        WritableFolders writable = new WritableFolders(node);
        DeletedFolders deleted = new DeletedFolders(node, writable);
        Supplier<List<FolderSettings>> settings =
                () -> node.apps.configured.settings().of(FoldersSection.SECTION).stream()
                        .filter(it -> !deleted.contains(it.folder()))
                        .map(it -> it.restrictedBy(node.apps.configured.outdated()))
                        .toList();
        ReplicatedMap<FolderContent> contents = node.store.map(FolderContent.TYPE);
        SharedContent archives = node.content.of(ContentArea.ARCHIVES);
        FolderGrants grants = new FolderGrants(
                StateDirectory.AGENT.in(node.settings).resolve("folder-grants"), settings, node.users.statuses);
        FolderMonitor monitor = new FolderMonitor(node, settings, writable, grants);
        MemberFolders members = new MemberFolders(node, settings, grants, writable, monitor);
        ReadOnlyCopies copies = new ReadOnlyCopies(
                contents, archives, node.apps.processLauncher::prepareFolder, monitor.storesFolders());
        node.extensions.provide(StartupStep.class, members);
        node.extensions.provide(NamedUsers.class, members);
        node.extensions.provide(GroupFolders.class, members);
        node.extensions.provide(AlertSource.class, members);
        node.extensions.provide(AlertSource.class, monitor);
        node.extensions.provide(AlertSource.class, deleted);
        node.extensions.provide(HomeAlerts.class, monitor);
        node.extensions.provide(AttachedHomes.class, monitor);
        node.extensions.provide(AlertSource.class, copies.problems);
        node.extensions.provide(
                RightsByName.class,
                name -> settings.get().stream().anyMatch(it -> it.uploaders().contains(name)));
        return running -> {
            Agent agent = running.sessions().agent;
            Loop checks = node.closer.add(Loop.onDemand(
                    "folder-members",
                    MEMBERSHIP_CHECK_INTERVAL,
                    () -> grants.enforce(
                            node.apps.configured.outdated(),
                            id -> agent.current().session(id),
                            agent::stop)));
            grants.subscribe(checks::request);
            Loop storage = node.closer.add(Loop.onDemand(
                    "folder-storage",
                    STORAGE_CHECK_INTERVAL,
                    () -> monitor.update(running.cluster().views.current())));
            node.apps.configured.onReload(storage::request);
            storage.request();
            if (monitor.storesFolders()) {
                Loop deletions = node.closer.add(
                        Loop.onDemand("folder-deletions", DELETION_RETRY_INTERVAL, deleted::setAsideUnprotected));
                node.users.registry.onChange(deletions::request);
                deletions.request();
            }
            Runnable refresh = archives.add("folder-downloads", RetryPace.STEADY, copies);
            contents.subscribe((_, _) -> refresh.run());
            ArchiveLimit limit = node.extensions.find(ArchiveLimit.class).orElse(ArchiveLimit.DEFAULT);
            running.web()
                    .addRoutes(new FolderResources(
                                    settings, contents, archives, limit, deleted::delete, node.audit, node.time)
                            .routes());
        };
    }
}
