package org.carrel.feature.folders;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.base.file.FileTimeouts;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.api.AttachedHomes;
import org.carrel.feature.homes.api.HomeAlerts;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.UserHomes;
import org.carrel.launch.storage.FolderCheck;
import org.carrel.server.NodeContext;

/// Watches the writable folders in the settings, brings them to their nodes, and reports those that are at risk.
final class FolderMonitor implements HomeAlerts, AttachedHomes {
    private static final AlertType UNAVAILABLE = AlertType.error(
                    "folder.unavailable",
                    "the group folder {folder} is not available on {node}: {cause}",
                    UserHomes.FOLDER_ADVICE)
            .per("folder");
    private static final AlertType UNPROTECTED = AlertType.warning(
                    "folder.unprotected",
                    "the group folder {folder} has no replica, snapshots or backup",
                    "set `folders.{folder}.protect` to true if there is disk space for the copies, or to false if you"
                            + " back it up yourself")
            .per("folder")
            .clusterWide();
    private static final AlertType NO_NODE = AlertType.error(
                    "folder.no-node",
                    "the group folder {folder} is set to the node {node}, which is unknown or not responding",
                    "start that node, or correct `folders.{folder}.node`. If the node is lost, first run"
                            + " `carrel home restore {owner}`")
            .per("folder")
            .clusterWide();
    private static final AlertType MOVING = AlertType.warning(
                    "folder.moving",
                    "the group folder {folder} has not moved from {from} to {node} yet: {cause}",
                    "Carrel will retry. Stop the members' sessions on {from}. If that node is lost, run"
                            + " `carrel home restore {owner}`")
            .per("folder");
    private static final AlertType RESTRICTED = AlertType.warning(
                    "folder.restricted",
                    "the group folder {folder} was restored or moved, and its private or read-only files have lost their owners",
                    "give the files back with `chown`, as the guide to group folders describes. Then delete {file} on {node}")
            .per("folder")
            .clusterWide();
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// The privileged starter logs each failed check.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(20);

    private final NodeContext node;
    private final NodeName me;
    private final Supplier<List<FolderSettings>> settings;
    private final WritableFolders folders;
    private final FolderGrants grants;
    private final FileTimeouts timeouts = new FileTimeouts();
    private final Map<String, Checked> checked = new HashMap<>();
    private final Map<String, Failed> failures = new HashMap<>();
    private volatile Map<String, Alert> alerts = Map.of();

    /// A check is repeated only when its inputs change, because it wakes the privileged starter.
    private record Checked(List<Object> inputs, FolderCheck.Result result) {}

    private record Failed(List<Object> inputs, IOException cause, Instant retryAt) {}

    FolderMonitor(
            NodeContext node, Supplier<List<FolderSettings>> settings, WritableFolders folders, FolderGrants grants) {
        this.node = node;
        this.me = node.settings.node().name();
        this.settings = settings;
        this.folders = folders;
        this.grants = grants;
    }

    /// Checks all folders once. Only one thread at a time may call this method.
    /// @return whether there are folders to watch
    boolean update(View view) throws InterruptedException {
        List<FolderSettings> all = writable();
        Map<String, Alert> found = new TreeMap<>();
        for (FolderSettings folder : all) {
            Optional<Alert> local = storesFolders() ? localProblem(folder) : Optional.empty();
            nodeProblem(folder, view).or(() -> local).ifPresent(it -> found.put(folder.name(), it));
        }
        List<String> names = all.stream().map(FolderSettings::name).toList();
        checked.keySet().retainAll(names);
        failures.keySet().retainAll(names);
        alerts = found;
        return !all.isEmpty();
    }

    private static Optional<Alert> nodeProblem(FolderSettings folder, View view) {
        return folder.node()
                .filter(name -> {
                    OtherNode other = view.others().get(name);
                    return other == null ? !view.hasNode(name) : other.state() == OtherNode.State.UNREACHABLE;
                })
                .map(name -> NO_NODE.with(
                        "folder",
                        folder.name(),
                        "node",
                        name,
                        "owner",
                        folder.folder().owner()));
    }

    private Optional<Alert> localProblem(FolderSettings folder) throws InterruptedException {
        Optional<NodeName> elsewhere = elsewhere(folder);
        try {
            if (elsewhere.isEmpty())
                return awaitsDecision(folder, checkIfChanged(folder))
                        ? Optional.of(UNPROTECTED.with("folder", folder.name()))
                        : restrictedFiles(folder);
            if (!isPinned(folder)) return Optional.empty();
            return Optional.of(MOVING.with(
                    "folder",
                    folder.name(),
                    "from",
                    elsewhere.get(),
                    "node",
                    me,
                    "owner",
                    folder.folder().owner(),
                    "cause",
                    folders.bringHere(folder)));
        } catch (IOException failed) {
            checked.remove(folder.name());
            return Optional.of(UNAVAILABLE.with("folder", folder.name(), "node", me, "cause", failed.getMessage()));
        }
    }

    private Optional<Alert> restrictedFiles(FolderSettings folder) throws IOException, InterruptedException {
        Path notice = folders.directory(folder)
                .resolveSibling(GroupFolder.restrictedNotice(folder.folder().owner()));
        return timeouts.run(notice, TIMEOUT, () -> Files.exists(notice))
                ? Optional.of(RESTRICTED.with("folder", folder.name(), "file", notice, "node", me))
                : Optional.empty();
    }

    private FolderCheck.Result checkIfChanged(FolderSettings folder) throws IOException, InterruptedException {
        Path directory = folders.directory(folder);
        String version = timeouts.run(
                directory,
                TIMEOUT,
                () -> Files.exists(directory)
                        ? Files.readAttributes(directory, "unix:dev,ino,gid,lastModifiedTime")
                                .toString()
                        : "");
        List<Object> inputs = List.of(folder, folders.location(folder), folders.isExpected(folder), version);
        Checked last = checked.get(folder.name());
        if (last != null && last.inputs().equals(inputs)) return last.result();
        Failed failed = failures.get(folder.name());
        if (failed != null
                && failed.inputs().equals(inputs)
                && node.time.instant().isBefore(failed.retryAt())) throw failed.cause();
        try {
            FolderCheck.Result result = folders.check(folder);
            checked.put(folder.name(), new Checked(inputs, result));
            return result;
        } catch (IOException cause) {
            failures.put(
                    folder.name(), new Failed(inputs, cause, node.time.instant().plus(RETRY_DELAY)));
            throw cause;
        }
    }

    private static boolean awaitsDecision(FolderSettings folder, FolderCheck.Result result) {
        return result == FolderCheck.Result.UNPROTECTED && folder.protect().isEmpty();
    }

    @Override
    public List<String> missingFromBackup() throws InterruptedException {
        if (!storesFolders()) return List.of();
        List<String> missing = new ArrayList<>();
        for (FolderSettings folder : writable()) {
            if (elsewhere(folder).isPresent() || !folder.protect().orElse(true)) continue;
            String prefix = "the group folder " + folder.name() + " was not backed up: ";
            try {
                if (folders.check(folder) == FolderCheck.Result.UNPROTECTED)
                    missing.add(NOTE + prefix + "it is not protected yet; set `folders." + folder.name() + ".protect`");
            } catch (IOException failed) {
                missing.add(prefix + failed.getMessage());
            }
        }
        return missing;
    }

    @Override
    public Map<Owner, Set<SessionId>> writers() {
        return grants.writers();
    }

    @Override
    public Set<NodeName> folderNodesOf(UserId user) {
        List<FolderSettings> all = writable();
        if (all.isEmpty()) return Set.of();
        UserStatus status = node.users.statuses.of(user, node.users.registry.ofHome(user));
        return all.stream()
                .filter(it -> AccessPolicy.mayKeepFolder(status, it.groups()))
                .flatMap(it -> folders.location(it).or(it::node).stream())
                .collect(Collectors.toSet());
    }

    /// An unprotected folder's files stay behind if the settings name another node.
    @Override
    public List<GroupFolder> foldersHere() {
        boolean isLocal = node.settings.storage().sharedHomes().isEmpty();
        return writable().stream()
                .filter(it -> isPinned(it)
                        || folders.location(it).equals(Optional.of(me))
                        || isLocal && Files.exists(folders.directory(it)))
                .map(FolderSettings::folder)
                .toList();
    }

    @Override
    public boolean isPinned(Owner owner) {
        return find(owner).filter(this::isPinned).isPresent();
    }

    private boolean isPinned(FolderSettings folder) {
        return folder.node().equals(Optional.of(me));
    }

    @Override
    public long measureBytes(Owner owner) throws IOException, InterruptedException {
        return node.apps.processLauncher.measureFolder(folderOf(owner));
    }

    @Override
    public Optional<Path> directoryOf(Owner owner) {
        return find(owner).map(folders::directory);
    }

    @Override
    public Map<Integer, Long> measureByUid(Owner owner) throws IOException, InterruptedException {
        return node.apps.processLauncher.measureFolderByUid(folderOf(owner));
    }

    private GroupFolder folderOf(Owner owner) throws IOException {
        return find(owner)
                .orElseThrow(() -> new IOException("the folder is not in the settings"))
                .folder();
    }

    boolean reports(String folder) {
        return alerts.containsKey(folder);
    }

    @Override
    public List<Alert> activeAlerts() {
        return alerts.values().stream().limit(MAX_ALERTS).toList();
    }

    /// Other nodes may not have mounted the shared homes.
    boolean storesFolders() {
        return node.settings.node().roles().contains(Role.AGENT)
                && node.settings.node().engine().isEmpty();
    }

    private Optional<NodeName> elsewhere(FolderSettings folder) {
        return folders.location(folder).filter(it -> !it.equals(me));
    }

    private Optional<FolderSettings> find(Owner owner) {
        return writable().stream()
                .filter(it -> it.folder().owner().equals(owner))
                .findFirst();
    }

    private List<FolderSettings> writable() {
        return settings.get().stream().filter(it -> it.folder().writable()).toList();
    }
}
