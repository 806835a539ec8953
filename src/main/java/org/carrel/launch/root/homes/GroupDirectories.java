package org.carrel.launch.root.homes;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.FileModes;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.file.MountPoints;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.user.Owner;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.root.host.DefaultAcl;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.storage.FolderCheck;

/// Creates the directories of group folders as root, and gives each one its own gid (docs/adr/0069).
///
/// A request contains only a folder's name. The gid comes from a reserved range and never belongs to a group of the
/// machine, so the unprivileged part of Carrel cannot obtain a system group.
public final class GroupDirectories {
    /// The two types have separate ranges, because only the gids of writable folders may be shared between machines.
    private static final int FIRST_WRITABLE_GID = 80_000;
    private static final int FIRST_READ_ONLY_GID = 90_000;
    private static final int RANGE_SIZE = 10_000;
    private static final int MAX_CANDIDATES = 100;
    private static final Path FSTAB = Path.of("/etc/fstab");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Directories directories;
    private final HomesDirectory homes;
    private final int carrelUid;
    private final SystemGroups systemGroups;
    private final FileTimeouts timeouts = new FileTimeouts();
    private final Map<GroupFolder, Integer> gids = new ConcurrentHashMap<>();

    /// The machine's group database.
    public interface SystemGroups {
        boolean contains(int gid) throws IOException;
    }

    public GroupDirectories(Directories directories, HomesDirectory homes, int carrelUid, SystemGroups systemGroups) {
        this.directories = directories;
        this.homes = homes;
        this.carrelUid = carrelUid;
        this.systemGroups = systemGroups;
    }

    /// Returns the path of the folder's directory, after creating it if the folder is new.
    public Path prepare(GroupFolder folder) throws IOException, InterruptedException {
        if (folder.writable()) return locked(folder, () -> openWritable(folder, false));
        Path parent = directories.sessions().resolveSibling("folders");
        return timeouts.run(parent, TIMEOUT, () -> create(parent, folder, gidOf(parent, folder)));
    }

    /// Checks a writable folder, but never creates it.
    /// @throws IOException if the folder is missing or different
    public FolderCheck.Result check(FolderCheck check) throws IOException, InterruptedException {
        GroupFolder folder = check.folder();
        Owner owner = folder.owner();
        FolderStorage storage = homes.folders();
        return locked(folder, () -> {
            if (!check.isExpected()
                    && !storage.isRecorded(folder)
                    && claimedGid(directories.writableFolders().resolve(".gids"), folder)
                            .isEmpty()
                    && Files.notExists(storage.directory(folder))
                    && Files.notExists(storage.homeOf(owner))) return FolderCheck.Result.ABSENT;
            openWritable(folder, true);
            if (!storage.isRecorded(folder)) return FolderCheck.Result.UNPROTECTED;
            if (!storage.isProtected(owner) && check.protectAs().isPresent())
                homes.labels()
                        .write(
                                owner.value(),
                                HomeLabel.NONE.with(check.protectAs().get()).with(Lineage.start(UUID.randomUUID())));
            return storage.isProtected(owner) ? FolderCheck.Result.PROTECTED : FolderCheck.Result.UNPROTECTED;
        });
    }

    public long measure(GroupFolder folder) throws IOException, InterruptedException {
        return FolderFiles.measure(verifiedDirectory(folder));
    }

    public Path verifiedDirectory(GroupFolder folder) throws IOException, InterruptedException {
        return locked(folder, () -> homes.folders().verifiedHomeOf(folder.owner()));
    }

    private <T> T locked(GroupFolder folder, HomeLabels.Change<T> work) throws IOException, InterruptedException {
        return timeouts.run(homes.folders().directory(folder), TIMEOUT, () -> {
            new HomesStorage(directories).verify();
            return homes.labels().locked(folder.owner(), work);
        });
    }

    private Path openWritable(GroupFolder folder, boolean isExpected) throws IOException {
        FolderStorage storage = homes.folders();
        Path directory = storage.directory(folder);
        int gid = gidOf(directories.writableFolders(), folder);
        homes.settle(folder, gid);
        boolean isUnmounted = MountPoints.missingFor(directory, FSTAB)
                .filter(it -> it.startsWith(directories.writableFolders()))
                .isPresent();
        if (isUnmounted || isExpected && Files.notExists(directory)) storage.expect(folder, gid, isUnmounted);
        storage.verify(folder);
        create(directories.writableFolders(), folder, gid);
        storage.remember(folder);
        return directory;
    }

    /// Returns the gids of prepared folders. This never waits for a file server, because the caller holds a lock.
    public List<Integer> gidsOf(List<GroupFolder> folders) throws IOException {
        List<Integer> found = new ArrayList<>();
        for (GroupFolder folder : folders) {
            Integer gid = gids.get(folder);
            if (gid == null) throw new IOException("the group folder " + folder.name() + " is not ready; try again");
            found.add(gid);
        }
        return found;
    }

    private int gidOf(Path parent, GroupFolder folder) throws IOException {
        Directories.requireOnlyRootWrites(parent.resolveSibling(""));
        Files.createDirectories(parent, FileModes.PRIVATE_DIRECTORY);
        Directories.requireOnlyRootWrites(parent);
        SessionDirectory.chmod(parent.toRealPath(), 0711);
        int gid = claimGid(Files.createDirectories(parent.resolve(".gids"), FileModes.PRIVATE_DIRECTORY), folder);
        // The lookup starts a process, so it is not repeated for each student of a class.
        if (!gids.containsKey(folder) && systemGroups.contains(gid))
            throw new IOException("its gid " + gid + " now belongs to a group of this machine");
        return gid;
    }

    private Path create(Path parent, GroupFolder folder, int gid) throws IOException {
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
        OptionalInt claimed = claimedGid(claims, folder);
        if (claimed.isPresent()) return claimed.getAsInt();
        Path name = Path.of(folder.name());
        for (int gid : candidates(folder)) {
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
        int first = firstGid(folder);
        throw new IOException("no free gid was found between " + first + " and " + (first + RANGE_SIZE - 1));
    }

    /// COMPAT(0.10.0): A claim also shows that a folder existed before Carrel recorded identities.
    private static OptionalInt claimedGid(Path claims, GroupFolder folder) throws IOException {
        for (int gid : candidates(folder))
            if (pointsTo(claims.resolve(Integer.toString(gid)), Path.of(folder.name()))) return OptionalInt.of(gid);
        return OptionalInt.empty();
    }

    private static int[] candidates(GroupFolder folder) {
        return IntStream.range(0, MAX_CANDIDATES)
                .map(i -> firstGid(folder) + Math.floorMod(folder.name().hashCode() + 101L * i, RANGE_SIZE))
                .toArray();
    }

    private static int firstGid(GroupFolder folder) {
        return folder.writable() ? FIRST_WRITABLE_GID : FIRST_READ_ONLY_GID;
    }

    private static boolean pointsTo(Path claim, Path name) throws IOException {
        return Files.isSymbolicLink(claim) && Files.readSymbolicLink(claim).equals(name);
    }

    /// Looks up the gid in all of the machine's sources, including LDAP. Source: getent(1), "Exit status".
    public static boolean isSystemGroup(int gid) throws IOException {
        int status = ChildProgram.isolated(List.of("getent", "group", Integer.toString(gid)))
                .named("looking up a gid")
                .runAsIo(TIMEOUT)
                .status();
        if (status != 0 && status != 2) throw new IOException("could not look up the gid " + gid);
        return status == 0;
    }
}
