package org.carrel.feature.folders;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.Closer;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.GroupFolders;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.LaunchSpec;
import org.carrel.server.NodeContext;
import org.carrel.session.LaunchObserver;
import org.carrel.session.agent.steps.Launch;
import org.carrel.session.agent.steps.NamedUsers;
import org.carrel.session.agent.steps.StartupStep;
import org.carrel.session.kind.BundledFiles;
import org.carrel.session.kind.KindDriver.Site;

/// Gives users the folders of their groups, in sessions and in *My files*. A folder that is unavailable does not
/// prevent the start of a session.
final class MemberFolders implements StartupStep, NamedUsers, GroupFolders, AlertSource {
    private static final String SCRIPT = "link-folders.sh";

    private final FolderProblems problems = new FolderProblems(FolderProblems.MISSING);
    private final NodeContext node;
    private final Supplier<List<FolderSettings>> settings;
    private final FolderGrants grants;
    private final WritableFolders writable;
    private final FolderMonitor monitor;

    MemberFolders(
            NodeContext node,
            Supplier<List<FolderSettings>> settings,
            FolderGrants grants,
            WritableFolders writable,
            FolderMonitor monitor) {
        this.node = node;
        this.settings = settings;
        this.grants = grants;
        this.writable = writable;
        this.monitor = monitor;
    }

    @Override
    public Stage stage() {
        return Stage.FOLDERS;
    }

    @Override
    public LaunchSpec complete(Launch launch, Site site, LaunchSpec spec) throws IOException, InterruptedException {
        if (!launch.runsAsOwner()) return spec;
        try (Closer uses = new Closer()) {
            return addTo(spec, launch.session(), uses);
        }
    }

    private LaunchSpec addTo(LaunchSpec spec, Session session, Closer uses) throws IOException, InterruptedException {
        List<FolderSettings> all = settings.get();
        if (all.isEmpty()
                || spec.options().container().isPresent()
                || spec.options().engine().isPresent()
                || !(spec.user() instanceof UserId name)) return spec;
        UserStatus user = node.users.statuses.of(name, session.account());
        Map<GroupFolder, Path> paths = new LinkedHashMap<>();
        for (FolderSettings folder : all)
            if (isHere(folder) && admits(folder, user))
                try {
                    paths.put(folder.folder(), prepare(folder, uses));
                    problems.clear(folder.name());
                } catch (IOException failed) {
                    problems.report(folder.name(), failed);
                }
        // Even without folders, a session with a home runs the script, which removes outdated links.
        if (paths.isEmpty() && !spec.storage().keepsFiles()) return spec;
        LaunchObserver quotas = node.extensions.find(LaunchObserver.class).orElse(LaunchObserver.NONE);
        for (GroupFolder folder : paths.keySet())
            if (folder.writable()) quotas.beforeLaunch(session.id(), folder.owner());
        if (!paths.isEmpty()) grants.add(session.id(), List.copyOf(paths.keySet()));
        return withLinks(spec, paths);
    }

    /// A read-only folder names nobody, because its members own no files in it.
    @Override
    public Stream<UserId> namedFor(UserId name) {
        if (settings.get().isEmpty()) return Stream.empty();
        UserStatus user = node.users.statuses.of(name, Optional.empty());
        Set<String> groups = settings.get().stream()
                .filter(it -> it.folder().writable() && admits(it, user))
                .flatMap(it -> it.groups().stream())
                .collect(Collectors.toSet());
        if (groups.isEmpty()) return Stream.empty();
        return node.users.all().stream()
                .filter(it -> AccessPolicy.mayOpenFolder(new UserStatus.Active(it.groups()), groups))
                .map(Principal::person);
    }

    private boolean isHere(FolderSettings folder) {
        return !folder.folder().writable() || writable.isHere(folder);
    }

    private boolean admits(FolderSettings folder, UserStatus user) {
        return !folder.isOutdated(node.apps.configured.outdated()) && AccessPolicy.mayOpenFolder(user, folder.groups());
    }

    @Override
    public List<GroupFolder> of(AccountId member) {
        UserId name = node.users.registry.nameOf(member).orElse(member.originalName());
        UserStatus user = node.users.statuses.of(name, Optional.of(member));
        return settings.get().stream()
                .filter(it -> admits(it, user))
                .map(FolderSettings::folder)
                .toList();
    }

    @Override
    public Optional<NodeName> nodeOf(GroupFolder folder) {
        return find(folder)
                .filter(_ -> folder.writable())
                .flatMap(it -> writable.location(it).or(it::node));
    }

    @Override
    public void open(AccountId member, GroupFolder folder, Closer uses) throws IOException, InterruptedException {
        FolderSettings found = find(folder)
                .filter(it -> isHere(it) && of(member).contains(folder))
                .orElseThrow(() -> new IOException("this node does not have the group folder for this user"));
        prepare(found, uses);
    }

    private Optional<FolderSettings> find(GroupFolder folder) {
        return settings.get().stream().filter(it -> it.folder().equals(folder)).findFirst();
    }

    private Path prepare(FolderSettings folder, Closer uses) throws IOException, InterruptedException {
        return folder.folder().writable()
                ? writable.open(folder, uses)
                : ReadOnlyCopies.current(node.apps.processLauncher.prepareFolder(folder.folder()));
    }

    private LaunchSpec withLinks(LaunchSpec spec, Map<GroupFolder, Path> paths) {
        Map<String, String> files = new HashMap<>(BundledFiles.read("/feature/folders/", List.of(SCRIPT)));
        files.put(
                "group-folders",
                paths.entrySet().stream()
                        .map(it -> it.getKey().name() + " " + it.getValue() + "\n")
                        .collect(Collectors.joining()));
        Path script = node.apps.processLauncher.directory(spec.id()).resolve(SCRIPT);
        String home = spec.storage().keepsFiles() ? "home" : "temporary";
        return spec.with(spec.program().plusFiles(files).wrappedIn("/bin/sh", script.toString(), home))
                .withFolders(List.copyOf(paths.keySet()));
    }

    @Override
    public List<Alert> activeAlerts() {
        problems.keepOnly(settings.get().stream()
                .map(FolderSettings::name)
                .filter(name -> !monitor.reports(name))
                .toList());
        return problems.activeAlerts();
    }
}
