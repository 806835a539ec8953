package org.carrel.feature.folders;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Closer;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.homes.api.HomeGuard;
import org.carrel.feature.homes.api.HomeLocator;
import org.carrel.feature.homes.api.HomeMover;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.storage.FolderCheck;
import org.carrel.server.NodeContext;
import org.carrel.server.PrivilegedStartup;

/// Creates and checks this node's writable folders, and registers them as homes (docs/adr/0069).
final class WritableFolders {
    /// Each attempt waits only briefly for the comparison with the replica, which takes longer after a restart.
    private static final int MAX_GUARD_ATTEMPTS = 5;

    private final NodeContext node;
    private final ReplicatedMap<KnownFolder> known;
    private final HomeLocator homes;
    private final HomeGuard guard;

    WritableFolders(NodeContext node) throws IOException {
        this.node = node;
        this.known = node.store.map(KnownFolder.TYPE);
        this.homes = node.extensions.require(HomeLocator.class);
        this.guard = node.extensions.require(HomeGuard.class);
    }

    /// Returns the node that stores a protected folder. After a recovery, it differs from the node in the settings.
    Optional<NodeName> location(FolderSettings folder) {
        return homes.entry(folder.folder().owner()).map(HomeLocations.Entry::node);
    }

    /// Returns all writable folders that have ever been created.
    List<GroupFolder> created() {
        return known.all().keySet().stream()
                .map(name -> new GroupFolder(name, true))
                .toList();
    }

    boolean isHere(FolderSettings folder) {
        NodeName me = node.settings.node().name();
        return location(folder).map(me::equals).orElse(folder.isOn(me));
    }

    /// Returns whether a missing directory on this node means that files are lost.
    boolean isExpected(FolderSettings folder) {
        return isHere(folder)
                && (location(folder).isPresent() || known.get(folder.name()).isPresent() && !lacksNode(folder));
    }

    private boolean lacksNode(FolderSettings folder) {
        return node.clusterKey.isPresent() && folder.needsSharedStorage(node.settings);
    }

    /// Prepares the folder for a session, and creates it if it is new.
    /// @param uses receives a hold that keeps the folder from moving until the session's grant is recorded
    Path open(FolderSettings folder, Closer uses) throws IOException, InterruptedException {
        if (lacksNode(folder)) throw new IOException(FoldersSection.NEEDS_SHARED_STORAGE);
        FolderCheck.Result result = check(folder);
        if (result == FolderCheck.Result.ABSENT) {
            node.apps.processLauncher.prepareFolder(folder.folder());
            result = checkDisk(folder, folder.protect().orElse(true));
        }
        if (result == FolderCheck.Result.PROTECTED) uses.add(use(folder, true));
        return directory(folder);
    }

    Path directory(FolderSettings folder) {
        return PrivilegedStartup.directories(node.settings).writableFolders().resolve(folder.name());
    }

    /// Checks the folder's directory on this node, and starts to protect it if the administrator has agreed.
    /// @throws IOException if the directory is missing or different, or is being moved or recovered
    FolderCheck.Result check(FolderSettings folder) throws IOException, InterruptedException {
        if (!isHere(folder)) return checkDisk(folder, false);
        use(folder, false).close();
        FolderCheck.Result result = checkDisk(
                folder, folder.protect().orElse(false) || location(folder).isPresent());
        // This records the location and schedules a copy.
        if (result == FolderCheck.Result.PROTECTED) use(folder, true).close();
        return result;
    }

    /// Brings a protected folder from another node.
    /// @return what the move is waiting for
    String bringHere(FolderSettings folder) throws IOException, InterruptedException {
        // COMPAT(0.10.0): Version 0.10.0 may have created a second directory here. With a label, its files are added to
        // the folder.
        if (Files.exists(directory(folder))) checkDisk(folder, true);
        return node.extensions
                .require(HomeMover.class)
                .bringHere(folder.folder().owner());
    }

    private FolderCheck.Result checkDisk(FolderSettings folder, boolean protect)
            throws IOException, InterruptedException {
        Optional<AccountId> account =
                node.users.registry.ofHome(folder.folder().owner()).filter(_ -> protect);
        FolderCheck.Result result =
                node.apps.processLauncher.checkFolder(new FolderCheck(folder.folder(), isExpected(folder), account));
        if (result != FolderCheck.Result.ABSENT && known.get(folder.name()).isEmpty())
            known.enforce(folder.name(), it -> it.orElse(new KnownFolder(node.time.instant())));
        return result;
    }

    private Closeable use(FolderSettings folder, boolean isChange) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++)
            try {
                return guard.use(folder.folder().owner(), isChange);
            } catch (IOException refused) {
                if (attempt == MAX_GUARD_ATTEMPTS) throw refused;
            }
    }
}
