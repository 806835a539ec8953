package org.carrel.launch.process;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.FileModes;
import org.carrel.base.file.FileTimeouts;
import org.carrel.launch.GroupFolder;

/// Creates the directories of group folders as root, and gives each one its own gid (docs/adr/0069).
///
/// A request contains only a folder's name. The gid comes from a reserved range and never belongs to a group of the
/// machine, so the unprivileged part of Carrel cannot obtain a system group. Root opens nothing inside a folder.
final class GroupDirectories {
    /// The two types have separate ranges, because only the gids of writable folders may be shared between machines.
    private static final int FIRST_WRITABLE_GID = 80_000;
    private static final int FIRST_READ_ONLY_GID = 90_000;
    private static final int RANGE_SIZE = 10_000;
    private static final int MAX_CANDIDATES = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Directories directories;
    private final int carrelUid;
    private final SystemGroups systemGroups;
    private final FileTimeouts timeouts = new FileTimeouts();
    private final Map<GroupFolder, Integer> gids = new ConcurrentHashMap<>();

    /// The machine's group database.
    interface SystemGroups {
        boolean contains(int gid) throws IOException;
    }

    GroupDirectories(Directories directories, int carrelUid, SystemGroups systemGroups) {
        this.directories = directories;
        this.carrelUid = carrelUid;
        this.systemGroups = systemGroups;
    }

    /// Creates the folder's directory if necessary, and returns its path.
    Path prepare(GroupFolder folder) throws IOException, InterruptedException {
        Path parent = folder.writable()
                ? directories.writableFolders()
                : directories.sessions().resolveSibling("folders");
        return timeouts.run(parent, TIMEOUT, () -> create(parent, folder));
    }

    /// Returns the gids of prepared folders. This never waits for a file server, because the caller holds a lock.
    List<Integer> gidsOf(List<GroupFolder> folders) throws IOException {
        List<Integer> found = new ArrayList<>();
        for (GroupFolder folder : folders) {
            Integer gid = gids.get(folder);
            if (gid == null) throw new IOException("the group folder " + folder.name() + " is not ready; try again");
            found.add(gid);
        }
        return found;
    }

    private Path create(Path parent, GroupFolder folder) throws IOException {
        if (folder.writable()) new HomesStorage(directories).verify();
        Starter.requireOnlyRootWrites(parent.resolveSibling(""));
        Files.createDirectories(parent, FileModes.PRIVATE_DIRECTORY);
        Starter.requireOnlyRootWrites(parent);
        SessionDirectory.chmod(parent.toRealPath(), 0711);
        int gid = claimGid(Files.createDirectories(parent.resolve(".gids"), FileModes.PRIVATE_DIRECTORY), folder);
        // The lookup starts a process, so it is not repeated for each student of a class.
        if (!gids.containsKey(folder) && systemGroups.contains(gid))
            throw new IOException("its gid " + gid + " now belongs to a group of this machine");
        Path directory = Files.createDirectories(parent.resolve(folder.name()), FileModes.PRIVATE_DIRECTORY);
        // No member owns the directory, so no member can open it to other users.
        new SessionDirectory.FileOwner(folder.writable() ? 0 : carrelUid, gid).chown(directory);
        SessionDirectory.chmod(directory, folder.writable() ? 02770 : 0710);
        if (folder.writable()) DefaultAcl.shareWithGroup(directory);
        gids.put(folder, gid);
        return directory;
    }

    /// Finds or assigns the folder's gid. A claim is a symbolic link from the gid to the folder's name, because
    /// creating a link is atomic even on NFS. The search starts at a hash of the name, so a reinstalled machine
    /// normally assigns the same gid again.
    private int claimGid(Path claims, GroupFolder folder) throws IOException {
        int first = folder.writable() ? FIRST_WRITABLE_GID : FIRST_READ_ONLY_GID;
        int[] candidates = IntStream.range(0, MAX_CANDIDATES)
                .map(i -> first + Math.floorMod(folder.name().hashCode() + 101L * i, RANGE_SIZE))
                .toArray();
        Path name = Path.of(folder.name());
        for (int gid : candidates) if (pointsTo(claims.resolve(Integer.toString(gid)), name)) return gid;
        for (int gid : candidates) {
            if (systemGroups.contains(gid)) continue;
            Path claim = claims.resolve(Integer.toString(gid));
            try {
                Files.createSymbolicLink(claim, name);
                AtomicFile.sync(claims);
                return gid;
            } catch (FileAlreadyExistsException _) {
                if (pointsTo(claim, name)) return gid;
            }
        }
        throw new IOException("no free gid was found between " + first + " and " + (first + RANGE_SIZE - 1));
    }

    private static boolean pointsTo(Path claim, Path name) throws IOException {
        return Files.isSymbolicLink(claim) && Files.readSymbolicLink(claim).equals(name);
    }

    /// Looks up the gid in all of the machine's sources, including LDAP. Source: getent(1), "Exit status".
    static boolean isSystemGroup(int gid) throws IOException {
        int status =
                SystemCommands.complete(List.of("getent", "group", Integer.toString(gid)), TIMEOUT, "looking up a gid");
        if (status != 0 && status != 2) throw new IOException("could not look up the gid " + gid);
        return status == 0;
    }
}
