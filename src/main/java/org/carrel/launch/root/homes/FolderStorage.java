package org.carrel.launch.root.homes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.FileModes;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.file.MountPoints;
import org.carrel.domain.Require;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.Owner;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.root.host.Directories;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that each writable group folder is the directory that Carrel has used before, as `HomesStorage` does for
/// the homes directory (docs/adr/0083). Members can delete any file in a folder, so the identity consists of
/// properties that only root can change. The records are stored with the labels of the homes.
///
/// The public methods have a timeout. The other methods block while a file server hangs.
public final class FolderStorage {
    private static final Logger log = LoggerFactory.getLogger(FolderStorage.class);
    private static final String RECORD_PREFIX = ".identity.";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Path homes;
    private final HomeLabels labels;

    /// @param gid the directory's group, which is unique to the folder, and which a copy keeps
    /// @param isMounted whether the folder is on another file system than the homes
    /// @param inode the inode of the directory when it last had files, or 0
    private record Identity(GroupFolder folder, int gid, boolean isMounted, long inode) {
        String text() {
            return folder.name() + " " + gid + " " + isMounted + " " + inode + "\n";
        }
    }

    public FolderStorage(Path homes) {
        this.homes = homes;
        this.labels = new HomeLabels(homes);
    }

    /// Returns the folders that Carrel refuses, each with the reason.
    public Map<GroupFolder, String> problems() throws IOException, InterruptedException {
        return new FileTimeouts().run(homes, TIMEOUT, () -> {
            Map<GroupFolder, String> problems = new LinkedHashMap<>();
            for (Identity identity : all()) problem(identity).ifPresent(it -> problems.put(identity.folder(), it));
            return problems;
        });
    }

    /// Makes whatever is now at the folder's path the folder. A missing folder starts empty.
    public void accept(GroupFolder folder) throws IOException, InterruptedException {
        new FileTimeouts()
                .run(
                        homes,
                        TIMEOUT,
                        () -> labels.locked(folder.owner(), () -> {
                            Files.createDirectories(directory(folder), FileModes.PRIVATE_DIRECTORY);
                            write(observe(folder));
                            return true;
                        }));
    }

    Path directory(GroupFolder folder) {
        return homes.resolve(Directories.FOLDERS).resolve(folder.name());
    }

    Path restrictedNotice(Owner owner) {
        return homes.resolve(Directories.FOLDERS).resolve(GroupFolder.restrictedNotice(owner));
    }

    /// Returns the directory that has the owner's files. A folder that arrives from a replica, a backup or another
    /// node is stored like any home, until `GroupDirectories` moves it to its own path.
    public Path homeOf(Owner owner) throws IOException {
        return inPlace(owner).map(it -> directory(it.folder())).orElse(homes.resolve(owner.value()));
    }

    /// Works like `homeOf`, but refuses a directory that has taken a folder's place. The result may be missing.
    Path verifiedHomeOf(Owner owner) throws IOException {
        Optional<Identity> identity = inPlace(owner);
        if (identity.isPresent()
                && (identity.get().isMounted()
                        || Files.exists(directory(identity.get().folder()))))
            verify(identity.get().folder());
        return homeOf(owner);
    }

    /// Returns whether the owner's files cannot be renamed, because they have a file system of their own.
    boolean isMounted(Owner owner) throws IOException {
        return inPlace(owner).filter(Identity::isMounted).isPresent();
    }

    private Optional<Identity> inPlace(Owner owner) throws IOException {
        return GroupFolder.isOwner(owner) && Files.notExists(homes.resolve(owner.value()))
                ? read(owner)
                : Optional.empty();
    }

    /// Returns the owners of the protected folders in `Directories.FOLDERS`.
    List<Owner> protectedOwners() throws IOException {
        List<Owner> owners = new ArrayList<>();
        for (Identity identity : all()) {
            Owner owner = identity.folder().owner();
            if (inPlace(owner).isPresent() && isProtected(owner) && Files.exists(homeOf(owner))) owners.add(owner);
        }
        return owners;
    }

    boolean isProtected(Owner owner) throws IOException {
        return labels.read(owner.value()).account().isPresent();
    }

    /// @throws IOException if the folder has a record, and its directory is missing or different
    void verify(GroupFolder folder) throws IOException {
        Optional<Identity> recorded = read(folder.owner());
        Optional<String> problem = recorded.isPresent() ? problem(recorded.get()) : Optional.empty();
        if (problem.isPresent()) throw new IOException(problem.get());
    }

    private Optional<String> problem(Identity before) throws IOException {
        // A single server has its own copy, but never recovers from it automatically.
        Path copy = homes.resolve(HomesDirectory.replicaName(before.folder().owner()))
                .resolve(ReplicaDirectory.CURRENT);
        return difference(before).map(it -> Files.isDirectory(copy) ? it + " (a copy is in " + copy + ")" : it);
    }

    private Optional<String> difference(Identity before) throws IOException {
        Path directory = directory(before.folder());
        if (!Files.isDirectory(directory)) return Optional.of(directory + " is missing");
        Identity now = observe(before.folder());
        if (before.isMounted() && !now.isMounted()) return Optional.of(directory + " is not mounted");
        boolean isEmptySubstitute = before.inode() != 0 && now.inode() == 0 && inode(directory) != before.inode();
        return now.gid() != before.gid() || isEmptySubstitute
                ? Optional.of(directory + " is not the directory that Carrel used before")
                : Optional.empty();
    }

    /// Records a folder that should be here but is not, so that `verify` and `carrel storage` report it.
    void expect(GroupFolder folder, int gid, boolean isMounted) throws IOException {
        if (read(folder.owner()).isEmpty()) write(new Identity(folder, gid, isMounted, 0));
    }

    void remember(GroupFolder folder) {
        try {
            Identity now = observe(folder);
            if (!read(folder.owner()).equals(Optional.of(now))) write(now);
        } catch (IOException unwritable) {
            // Members need the folder to free disk space.
            log.warn(
                    "could not record the identity of a group folder folder={} cause={}",
                    folder.name(),
                    unwritable.toString());
        }
    }

    boolean isRecorded(GroupFolder folder) throws IOException {
        return read(folder.owner()).isPresent();
    }

    /// Deletes the record of a folder that Carrel itself has taken away.
    public void forget(Owner owner) throws IOException {
        if (GroupFolder.isOwner(owner)) Files.deleteIfExists(file(owner));
    }

    private Identity observe(GroupFolder folder) throws IOException {
        Path directory = directory(folder);
        return new Identity(
                folder,
                (int) Files.getAttribute(directory, "unix:gid"),
                hasOwnMount(directory),
                HomesDirectory.content(directory) == StoredCopy.Content.FILES ? inode(directory) : 0);
    }

    boolean hasOwnMount(Path directory) throws IOException {
        return !MountPoints.containing(directory).equals(MountPoints.containing(homes));
    }

    private static long inode(Path directory) throws IOException {
        return (long) Files.getAttribute(directory, "unix:ino");
    }

    private List<Identity> all() throws IOException {
        List<Identity> all = new ArrayList<>();
        for (String name : new TreeSet<>(labels.names()))
            if (name.startsWith(RECORD_PREFIX))
                read(homes.resolve(HomeLabels.DIRECTORY).resolve(name)).ifPresent(all::add);
        return all;
    }

    private Optional<Identity> read(Owner owner) throws IOException {
        return read(file(owner));
    }

    private static Optional<Identity> read(Path file) throws IOException {
        try {
            String[] fields =
                    Files.readString(file, StandardCharsets.ISO_8859_1).strip().split(" ", -1);
            Require.require(fields.length >= 4, "a field is missing");
            return Optional.of(new Identity(
                    new GroupFolder(fields[0], true),
                    Integer.parseInt(fields[1]),
                    Boolean.parseBoolean(fields[2]),
                    Long.parseLong(fields[3])));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (IllegalArgumentException damaged) {
            log.error("ignored the damaged identity of a group folder file={}", file);
            return Optional.empty();
        }
    }

    private void write(Identity identity) throws IOException {
        AtomicFile.replace(file(identity.folder().owner()), identity.text().getBytes(StandardCharsets.US_ASCII));
    }

    private Path file(Owner owner) {
        return homes.resolve(HomeLabels.DIRECTORY).resolve(RECORD_PREFIX + owner);
    }
}
