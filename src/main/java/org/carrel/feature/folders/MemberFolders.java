package org.carrel.feature.folders;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.UserId;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.LaunchSpec;
import org.carrel.server.NodeContext;
import org.carrel.session.agent.SessionFolders;
import org.carrel.session.kind.BundledFiles;

/// Gives a starting session the folders of its user's groups. A folder that is unavailable does not prevent the start.
final class MemberFolders implements SessionFolders, AlertSource {
    private static final String SCRIPT = "link-folders.sh";

    private final FolderProblems problems = new FolderProblems(FolderProblems.MISSING);
    private final NodeContext node;
    private final Supplier<List<FolderSettings>> settings;
    private final FolderGrants grants;

    MemberFolders(NodeContext node, Supplier<List<FolderSettings>> settings, FolderGrants grants) {
        this.node = node;
        this.settings = settings;
        this.grants = grants;
    }

    @Override
    public LaunchSpec addTo(LaunchSpec spec, Session session) throws IOException, InterruptedException {
        List<FolderSettings> all = settings.get();
        if (all.isEmpty()
                || spec.container().isPresent()
                || spec.engine().isPresent()
                || !(spec.user() instanceof UserId name)) return spec;
        UserStatus user = node.users.statuses.of(name, session.account());
        Map<GroupFolder, Path> paths = new LinkedHashMap<>();
        for (FolderSettings folder : all)
            if (folder.isOn(session.node()) && AccessPolicy.mayOpenFolder(user, folder.groups()))
                try {
                    paths.put(folder.folder(), prepare(folder));
                    problems.clear(folder.name());
                } catch (IOException failed) {
                    problems.report(folder.name(), failed);
                }
        // Even without folders, a session with a home runs the script, which removes outdated links.
        if (paths.isEmpty() && !spec.keepsFiles()) return spec;
        if (!paths.isEmpty()) grants.add(session.id(), List.copyOf(paths.keySet()));
        return withLinks(spec, paths);
    }

    private Path prepare(FolderSettings folder) throws IOException, InterruptedException {
        if (node.clusterKey.isPresent() && folder.needsSharedStorage(node.settings))
            throw new IOException(FoldersSection.NEEDS_SHARED_STORAGE);
        Path directory = node.apps.processLauncher.prepareFolder(folder.folder());
        return folder.folder().writable() ? directory : ReadOnlyCopies.current(directory);
    }

    private LaunchSpec withLinks(LaunchSpec spec, Map<GroupFolder, Path> paths) {
        Map<String, String> files = new HashMap<>(spec.files());
        files.putAll(BundledFiles.read("/feature/folders/", List.of(SCRIPT)));
        files.put(
                "group-folders",
                paths.entrySet().stream()
                        .map(it -> it.getKey().name() + " " + it.getValue() + "\n")
                        .collect(Collectors.joining()));
        Path script = node.apps.processLauncher.directory(spec.id()).resolve(SCRIPT);
        List<String> argv =
                new ArrayList<>(List.of("/bin/sh", script.toString(), spec.keepsFiles() ? "home" : "temporary"));
        argv.addAll(spec.argv());
        return spec.withFolders(List.copyOf(paths.keySet()), argv, files);
    }

    @Override
    public List<Alert> activeAlerts() {
        problems.keepOnly(settings.get().stream().map(FolderSettings::name).toList());
        return problems.activeAlerts();
    }
}
