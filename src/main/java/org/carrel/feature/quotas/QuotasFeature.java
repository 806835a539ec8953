package org.carrel.feature.quotas;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.auth.Account;
import org.carrel.auth.identity.RightsByName;
import org.carrel.base.AlertSource;
import org.carrel.base.http.Routes;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.config.SettingsSection;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.CollectedWork;
import org.carrel.feature.files.api.DiskWrites;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.files.api.StorageEraser;
import org.carrel.feature.files.api.WriteLimits;
import org.carrel.feature.homes.api.AttachedHomes;
import org.carrel.feature.homes.api.HomeAdditions;
import org.carrel.feature.homes.api.HomeAlerts;
import org.carrel.feature.homes.api.HomeLocator;
import org.carrel.feature.homes.api.LastHomeNodes;
import org.carrel.feature.quotas.disk.Baselines;
import org.carrel.feature.quotas.disk.DiskBanners;
import org.carrel.feature.quotas.disk.DiskCommand;
import org.carrel.feature.quotas.disk.DiskLimits;
import org.carrel.feature.quotas.disk.DiskMonitor;
import org.carrel.feature.quotas.disk.DiskUseResources;
import org.carrel.feature.quotas.disk.DiskUseService;
import org.carrel.feature.quotas.disk.HomeMeter;
import org.carrel.feature.quotas.disk.HomeWriters;
import org.carrel.feature.quotas.disk.UploadLimits;
import org.carrel.feature.quotas.disk.WorkspaceAllowance;
import org.carrel.feature.quotas.reserve.DiskGuards;
import org.carrel.feature.quotas.term.EndTermCommand;
import org.carrel.feature.quotas.term.FileEraser;
import org.carrel.feature.quotas.term.TermMembers;
import org.carrel.feature.quotas.term.TermResources;
import org.carrel.feature.quotas.term.TermService;
import org.carrel.launch.GroupFolder;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;
import org.carrel.server.UserServices;
import org.carrel.session.LaunchObserver;
import org.carrel.session.agent.steps.StartupStep;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageRoutes;
import org.carrel.web.page.Tab;
import org.carrel.web.rest.Banners;

/// Limits the size of home directories, and removes a group's users and files at the end of a term.
public final class QuotasFeature implements Feature {
    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(DiskLimits.SECTION);
    }

    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(
                new Subcommand("end-term", CommandGroup.ADMINISTRATORS, 15, EndTermCommand::new),
                new Subcommand("disk", CommandGroup.ADMINISTRATORS, 85, DiskCommand::new));
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        DiskUseService use = new DiskUseService(
                node.store, () -> limits(node), node.users.registry, node.users.directory, node.time);
        FileEraser eraser = new FileEraser(
                node.store,
                node.users.registry,
                node.apps.processLauncher.formerCopies(),
                (name, copy) -> node.extensions.require(LastHomeNodes.class).hadHome(name, copy),
                node.settings.node().name());
        HomeMeter meter = owner -> measure(node, use, owner);
        DiskGuards guards = new DiskGuards(node, meter);
        WorkspaceAllowance workspaces = new WorkspaceAllowance(node.apps::catalog, node.apps.kinds.traits(), use);
        node.extensions.provide(
                WriteLimits.class, new UploadLimits(use, node.users.registry, meter, node.time, workspaces::bytesOf));
        node.extensions.provide(DiskWrites.class, guards);
        Baselines baselines = new Baselines(node.store, use, node.users.registry, meter, node.time);
        node.extensions.provide(HomeAdditions.class, guards.watching(baselines));
        LaunchObserver observer = (session, owner) -> {
            guards.wake();
            baselines.beforeLaunch(session, owner);
        };
        node.extensions.provide(LaunchObserver.class, observer);
        node.extensions.provide(StartupStep.class, new DiskQuotaStep(observer));
        node.extensions.provide(Banners.Personal.class, new DiskBanners(use, node.time));
        node.extensions.provide(
                RightsByName.class, name -> limits(node).byUser().containsKey(name));
        return running -> {
            startQuotas(node, running, use, meter, baselines);
            node.closer.add(guards).start(running.sessions().agent);
            node.extensions.provide(AlertSource.class, guards);
            startTerms(node, running, eraser);
        };
    }

    private static void startQuotas(
            NodeContext node, RunningNode running, DiskUseService use, HomeMeter meter, Baselines baselines) {
        running.web().addPages(pages(running.web().responses));
        running.web().addTab(Tab.admin("disk", 60));
        running.web().addRoutes(new DiskUseResources(use, meter, () -> allUsers(node.users)).routes());

        HomeWriters writers = new HomeWriters(
                node.settings.node().name(),
                running.sessions().agent,
                node.apps.catalog(),
                node.extensions.require(HomeLocator.class));
        Path homes = node.apps.processLauncher.homesDirectory();
        DiskMonitor monitor = node.closer.add(new DiskMonitor(new DiskMonitor.Parts(
                use,
                meter,
                baselines,
                () -> withFolders(node, writers.find()),
                id -> running.cluster()
                        .views
                        .current()
                        .session(id)
                        .filter(Session::isAsleep)
                        .isPresent(),
                running.cluster().sessions::stop,
                homes.toFile()::getFreeSpace,
                node.time)));
        node.extensions.provide(AlertSource.class, monitor);
        node.extensions.provide(AlertSource.class, use::groupAlerts);
        Runnable startIfNeeded = () -> {
            if (limits(node).hasAny()) monitor.start();
        };
        node.apps.configured.onReload(startIfNeeded);
        startIfNeeded.run();
    }

    private static AccountFiles.Usage measure(NodeContext node, DiskUseService use, Owner owner)
            throws IOException, InterruptedException {
        AccountId account = node.users.registry.ofHome(owner).orElseThrow();
        if (!GroupFolder.isOwner(owner)) return files(node).measure(account, HomePath.ROOT);
        long bytes = node.extensions.require(AttachedHomes.class).measureBytes(owner);
        use.measured(account, bytes);
        return new AccountFiles.Usage(bytes, true, List.of());
    }

    private static Map<Owner, Set<SessionId>> withFolders(NodeContext node, Map<UserId, Set<SessionId>> homeWriters) {
        Map<Owner, Set<SessionId>> all = new HashMap<>(homeWriters);
        node.extensions.find(AttachedHomes.class).ifPresent(folders -> all.putAll(folders.writers()));
        return all;
    }

    private static void startTerms(NodeContext node, RunningNode running, FileEraser eraser) {
        node.closer.add(eraser).start();
        node.extensions.provide(StorageEraser.class, eraser);
        node.extensions.provide(AlertSource.class, eraser);
        node.extensions.provide(HomeAlerts.class, eraser::activeAlerts);
        UserServices users = node.users;
        TermMembers members = new TermMembers(
                users.registry,
                users.administration.profiles(),
                users.file::accounts,
                node.extensions.require(HomeLocator.class),
                users.systemAccounts::mayHaveAccount,
                node.extensions.find(CollectedWork.class).orElse(Set::of));
        TermService terms = node.closer.add(new TermService(new TermService.Parts(
                members,
                users.administration,
                users.auth.groupInvitations()::revoke,
                eraser,
                homeReader(node),
                running.cluster().views,
                running.cluster().sessions,
                node.apps.catalog()::hasEngineApps,
                node.time)));
        running.web().addRoutes(new TermResources(terms, node.audit).routes());
    }

    private static TermService.HomeReader homeReader(NodeContext node) {
        return new TermService.HomeReader() {
            @Override
            public List<FileEntry> topLevel(AccountId account) throws IOException, InterruptedException {
                return files(node)
                        .list(account, HomePath.ROOT, FileSource.HOME, "", AccountFiles.MAX_PAGE_ENTRIES)
                        .entries();
            }

            @Override
            public List<String> pack(AccountId account, OutputStream to) throws IOException, InterruptedException {
                return files(node).pack(account, to);
            }
        };
    }

    public static List<Routes.Row> pages(PageResponses responses) {
        return List.of(PageRoutes.page("/disk", AccessRule.ADMIN_PAGE, responses.plainPage("disk")));
    }

    private static AccountFiles files(NodeContext node) {
        return node.extensions.require(AccountFiles.class);
    }

    private static DiskLimits limits(NodeContext node) {
        return node.apps.configured.settings().of(DiskLimits.SECTION);
    }

    private static Set<UserId> allUsers(UserServices users) {
        return Stream.concat(
                        users.file.accounts().stream().map(Account::user),
                        users.registry.list().stream().map(RegisteredUser::user))
                .collect(Collectors.toSet());
    }
}
