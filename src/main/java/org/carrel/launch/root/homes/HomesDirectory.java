package org.carrel.launch.root.homes;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.carrel.base.file.Durable;
import org.carrel.base.file.FileModes;
import org.carrel.base.file.FileTimeouts;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Content;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.host.Chown;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.launch.storage.FormerCopies;
import org.carrel.launch.storage.StoredCopies;

/// The parent directory of the users' homes. This class lists, labels and renames the subdirectories, and never reads
/// the users' files.
///
/// | name | content |
/// |---|---|
/// | `<user>` | The user's home. The home of a system account may have another name, or be nested. |
/// | `.replica.<user>` | See `ReplicaDirectory`. |
/// | `.aside.<user>.<time>` | A former home or replica, which only root can enter. If it has a label, it waits to be
/// returned to its owner. |
/// | `.arriving.<user>` | A home that is being unpacked. |
/// | `.importing.<user>` | A home that `HomeImport` is unpacking. |
/// | `.folders/<name>` | A writable group folder. If it has a label, it is a home; see `FolderStorage`. |
/// | `.labels` | See `HomeLabels`, `UidLabels` and `HomesStorage`. |
public final class HomesDirectory implements StoredCopies {
    static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);

    private static final String REPLICA = ".replica.";
    static final String ASIDE = ".aside.";
    public static final String IMPORTING = ".importing.";
    private static final int MAX_FOLDERS_WITH_ONE_NAME = 100;
    private static final Duration LISTING_TIMEOUT = Duration.ofSeconds(2);

    private final Path homes;
    private final boolean separateUids;
    private final FileOwner self;
    private final LocalHomeFiles.Owners owners;
    private final LocalHomeFiles.HomePaths homePaths;
    private final FileTimeouts timeouts;
    private final HomeLabels labels;
    private final LabelCache listedLabels;
    private final FolderStorage folders;

    /// @param separateUids whether each user has a separate uid
    /// @param self the uid and gid of this process
    public HomesDirectory(
            Path homes,
            boolean separateUids,
            FileOwner self,
            LocalHomeFiles.Owners owners,
            LocalHomeFiles.HomePaths homePaths,
            FileTimeouts timeouts) {
        this.homes = homes;
        this.separateUids = separateUids;
        this.self = self;
        this.owners = owners;
        this.homePaths = homePaths;
        this.timeouts = timeouts;
        this.labels = new HomeLabels(homes);
        this.listedLabels = new LabelCache(homes, labels);
        this.folders = new FolderStorage(homes);
    }

    public FolderStorage folders() {
        return folders;
    }

    /// Returns whether other uids than the owner's may own the files.
    public boolean hasMembers(Owner owner) {
        return separateUids && GroupFolder.isOwner(owner);
    }

    /// Opens files that are about to enter a group folder to its members. Does nothing for any other home.
    public void shareWithMembers(Owner owner, Path files) throws IOException {
        if (hasMembers(owner)) share(owner, files, FolderFiles.gidOf(folders.verifiedHomeOf(owner)));
    }

    private void share(Owner owner, Path files, int gid) throws IOException {
        Path notice = folders.restrictedNotice(owner);
        Files.createDirectories(notice.resolveSibling(""), FileModes.PRIVATE_DIRECTORY);
        FolderFiles.share(files, owners.of(owner), gid, notice);
    }

    public HomeLabels labels() {
        return labels;
    }

    public Path resolve(String name) {
        return homes.resolve(name);
    }

    static String replicaName(Owner user) {
        return REPLICA + user;
    }

    public ReplicaDirectory replica(Owner user) {
        return new ReplicaDirectory(homes.resolve(replicaName(user)), user, separateUids, owners);
    }

    // ---- listing

    @Override
    public List<StoredCopy> all() throws IOException {
        Set<String> names = new TreeSet<>(labels.names());
        try (Stream<Path> entries = Files.list(homes)) {
            entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> !name.startsWith(ASIDE))
                    .forEach(names::add);
        }
        listedLabels.retain(names);
        Instant now = Instant.now();
        List<StoredCopy> all = new ArrayList<>();
        for (String name : names) {
            Optional<StoredCopy> named = parse(name);
            if (named.isEmpty()) continue;
            StoredCopy found = named.get();
            Content content = found.kind() == Kind.HOME ? contentOfHome(found.user()) : content(files(found));
            StoredCopy copy =
                    new StoredCopy(found.user(), found.kind(), found.time(), content, listedLabels.read(name, now));
            // Ordinary files, such as `uids`, are not homes.
            if (copy.kind() != Kind.HOME || copy.exists() || !copy.label().equals(HomeLabel.NONE)) all.add(copy);
        }
        return all;
    }

    /// Returns whether a home directory is missing, is empty or contains files.
    ///
    /// A home may be a separate mount that hangs or fails. The method then assumes that the home contains files, so
    /// that the caller can still list the other homes.
    private Content contentOfHome(Owner user) throws InterruptedIOException {
        Path home = homes.resolve(user.value());
        try {
            return timeouts.run(home, LISTING_TIMEOUT, () -> homeContent(user));
        } catch (IOException unreadable) {
            return Content.FILES;
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + home);
        }
    }

    @Override
    public StoredCopy find(Owner user, Kind kind) throws IOException {
        return read(new StoredCopy(user, kind, Content.MISSING, HomeLabel.NONE));
    }

    /// Parses the directory name of a home, a replica or a held copy. Returns empty for any other directory, such
    /// as one that an administrator created.
    static Optional<StoredCopy> parse(String name) {
        Kind kind = name.startsWith(ASIDE) ? Kind.HELD : name.startsWith(REPLICA) ? Kind.REPLICA : Kind.HOME;
        int lastDot = name.lastIndexOf('.');
        try {
            String user = switch (kind) {
                case HOME -> name;
                case REPLICA -> name.substring(REPLICA.length());
                case HELD -> name.substring(ASIDE.length(), Math.max(lastDot, ASIDE.length()));
            };
            String time = kind == Kind.HELD ? name.substring(lastDot + 1) : "";
            return user.startsWith(".")
                    ? Optional.empty()
                    : Optional.of(new StoredCopy(Owner.parse(user), kind, time, Content.MISSING, HomeLabel.NONE));
        } catch (IllegalArgumentException otherName) {
            return Optional.empty();
        }
    }

    public static String name(StoredCopy copy) {
        return switch (copy.kind()) {
            case HOME -> copy.user().value();
            case REPLICA -> replicaName(copy.user());
            case HELD -> ASIDE + copy.user() + "." + copy.time();
        };
    }

    private Path files(StoredCopy copy) throws IOException {
        return switch (copy.kind()) {
            case HOME -> folders.verifiedHomeOf(copy.user());
            case REPLICA -> replica(copy.user()).current();
            case HELD -> homes.resolve(name(copy));
        };
    }

    private StoredCopy read(StoredCopy copy) throws IOException {
        return new StoredCopy(
                copy.user(),
                copy.kind(),
                copy.time(),
                copy.kind() == Kind.HOME ? homeContent(copy.user()) : content(files(copy)),
                labels.read(name(copy)));
    }

    /// An empty home counts as lost. A group folder has an identity instead, so its members may delete every file.
    private Content homeContent(Owner owner) throws IOException {
        Content content = content(folders.verifiedHomeOf(owner));
        return content == Content.EMPTY && hasMembers(owner) ? Content.FILES : content;
    }

    public static Content content(Path directory) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            return entries.iterator().hasNext() ? Content.FILES : Content.EMPTY;
        } catch (NoSuchFileException | NotDirectoryException missing) {
            return Content.MISSING;
        } catch (AccessDeniedException closedByItsUser) {
            return Content.FILES;
        }
    }

    // ---- changes

    private boolean ifUnchanged(StoredCopy copy, HomeLabels.Change<Boolean> change) throws IOException {
        return labels.locked(copy.user(), () -> labels.read(name(copy)).equals(copy.label()) && change.run());
    }

    @Override
    public boolean relabel(StoredCopy copy, HomeLabel label) throws IOException {
        return ifUnchanged(copy, () -> {
            labels.write(name(copy), label);
            if (copy.kind() == Kind.HELD && label.equals(HomeLabel.NONE))
                writeAccountLabel(name(copy), copy.label().accountOnly());
            return true;
        });
    }

    @Override
    public boolean hold(StoredCopy copy, boolean isAccountGone) throws IOException {
        return ifUnchanged(copy, () -> {
            Path files = files(copy);
            HomeLabel label = copy.label();
            boolean isFolder = copy.kind() == Kind.HOME && hasMembers(copy.user());
            if (copy.kind() == Kind.HOME) setAsidePartialImport(copy.user(), label);
            if (isAccountGone && copy.kind() == Kind.HOME && !isFolder && isOfSystemAccount(files)) return false;
            if (copy.kind() == Kind.HOME && folders.isMounted(copy.user()))
                throw new IOException(files + " is an outdated copy on its own file system; save its newer files,"
                        + " unmount it, and run `carrel storage --accept`");
            if (isFolder && !isAccountGone) FolderFiles.closeOtherGroups(files);
            boolean hasFiles = content(files) == Content.FILES;
            moveAside(
                    copy.user(),
                    files,
                    hasFiles ? label : HomeLabel.NONE,
                    hasFiles && !isAccountGone ? displaced(label) : label.accountOnly());
            boolean keepsSnapshots = copy.kind() == Kind.REPLICA && !isAccountGone;
            if (!keepsSnapshots) moveAside(copy.user(), homes.resolve(name(copy)), HomeLabel.NONE, label.accountOnly());
            // Keep the account in the label, because it identifies the owner of the remaining snapshots.
            labels.write(name(copy), keepsSnapshots ? label.accountOnly() : HomeLabel.NONE);
            if (copy.kind() == Kind.HOME) folders.forget(copy.user());
            return true;
        });
    }

    /// Sets aside the files of an interrupted import as a redundant copy, because the source still has them. No
    /// later import would delete them once the home has left its user or this node.
    private void setAsidePartialImport(Owner user, HomeLabel home) throws IOException {
        moveAside(user, homes.resolve(IMPORTING + user), HomeLabel.NONE, home.accountOnly());
    }

    /// Returns whether a system account owns the files. Such files are also used outside Carrel, and the setting
    /// `sessions.accounts` determines who may use them.
    boolean isOfSystemAccount(Path files) throws IOException {
        return separateUids
                && Files.exists(files)
                && !Uids.isInCarrelRange((int) Files.getAttribute(files, "unix:uid"));
    }

    public boolean isOfSystemAccount(Owner user) throws IOException {
        return separateUids && !Uids.isInCarrelRange(owners.of(user).uid());
    }

    /// Replaces the replica with the home directory, whose files must have been flushed.
    public void demote(Path home, StoredCopy previous, HomeLabel label) throws IOException {
        Owner user = previous.user();
        labels.locked(user, () -> {
            setAsidePartialImport(user, label);
            ReplicaDirectory replica = replica(user);
            replica.markIncomplete(home, false);
            Instant now = label.transfer().orElseThrow().at();
            // The old label is safe for the newer files, so a crash in between does no harm.
            replica.adopt(home, now, previous.label().transfer().map(HomeLabel.Transfer::at));
            labels.write(name(previous), label);
            labels.write(user.value(), HomeLabel.NONE);
            if (Files.exists(replica.parked())) {
                labels.write(user.value(), label.accountOnly());
                Durable.rename(replica.parked(), home);
            }
            return true;
        });
    }

    /// Replaces the replica of a home directory with the files of a completed transfer.
    public void commit(StoredCopy previous, HomeLabel label, Instant now) throws IOException {
        boolean isDone = ifUnchanged(previous, () -> {
            ReplicaDirectory replica = replica(previous.user());
            Optional<Instant> replicaTime = previous.label().transfer().map(HomeLabel.Transfer::at);
            if (generationOf(label) > generationOf(previous.label()) + 1) replicaTime.ifPresent(replica::markOutdated);
            replica.commit(now, replicaTime);
            labels.write(name(previous), label);
            return true;
        });
        if (!isDone)
            throw new IOException(
                    "the replica of the home directory of " + previous.user() + " was set aside during the transfer");
    }

    private static long generationOf(HomeLabel label) {
        return label.lineage().map(Lineage::generation).orElse(0L);
    }

    /// Renames the user's home directory to `.aside.<user>.<time>` and removes its label, so that Carrel never
    /// returns the directory to the user.
    /// @param isRedundant whether the directory has no work of its own
    void setAside(Owner user, boolean isRedundant) throws IOException {
        labels.locked(user, () -> {
            HomeLabel account = labels.read(user.value()).accountOnly();
            setAsidePartialImport(user, account);
            // If the user's system account has another name, `<homes>/<user>` may be somebody else's home.
            Path home = GroupFolder.isOwner(user) ? folders.homeOf(user) : homePaths.of(user);
            Path into = GroupFolder.isOwner(user) ? homes : stagingFor(home);
            if (!folders.isMounted(user))
                moveAside(user, home, into, HomeLabel.NONE, isRedundant ? account : displaced(account));
            folders.forget(user);
            labels.write(user.value(), HomeLabel.NONE);
            return true;
        });
    }

    /// Sets files aside that cannot become the user's home.
    void keepAside(Owner user, Path files, HomeLabel label) throws IOException {
        moveAside(user, files, HomeLabel.NONE, displaced(label));
    }

    /// Returns the directory in which a home is unpacked and set aside. A rename cannot cross mounts, so a
    /// nested home on another mount uses its own parent.
    Path stagingFor(Path home) throws IOException {
        Path parent = home.resolveSibling("");
        if (parent.equals(homes) || Files.notExists(parent) || !folders.hasOwnMount(parent)) return homes;
        try {
            Directories.requireOnlyRootWrites(parent);
        } catch (IllegalArgumentException unsafe) {
            throw new IOException(unsafe.getMessage(), unsafe);
        }
        return parent;
    }

    /// Moves a group folder that has arrived as a home to its own path, and sets aside what was there.
    void settle(GroupFolder folder, int gid) throws IOException {
        Owner owner = folder.owner();
        Path arrived = homes.resolve(owner.value());
        Path target = folders.directory(folder);
        if (!Files.isDirectory(arrived, LinkOption.NOFOLLOW_LINKS)) return;
        boolean isOtherMount = folders.hasOwnMount(Files.exists(target) ? target : target.resolveSibling(""));
        if (!isOtherMount || FolderFiles.gidOf(arrived) != gid) share(owner, arrived, gid);
        if (isOtherMount)
            throw new IOException(
                    "its files have arrived in " + arrived + ", which is on another file system; copy them to " + target
                            + " with `cp -a`, and delete the first directory");
        moveAside(owner, target, HomeLabel.NONE, displaced(labels.read(owner.value())));
        folders.forget(owner);
        Durable.rename(arrived, target);
    }

    /// Makes `files` the user's home, and sets the previous home aside. The files must have been flushed.
    public void install(Owner user, Path files, HomeLabel label) throws IOException {
        labels.locked(user, () -> {
            HomeLabel previous = labels.read(user.value());
            boolean wasNeverHome =
                    previous.account().isPresent() && previous.lineage().isEmpty();
            Path home = homePaths.of(user);
            if (wasNeverHome && !hasMembers(user)) vacate(user, home, files);
            setAside(user, wasNeverHome);
            labels.write(user.value(), label.withoutTransfer());
            Durable.rename(files, home);
            return true;
        });
    }

    /// Apps that keep no files leave directories, which would pile up if every move set one aside. If a replica
    /// takes the place of such a directory, the directory is parked until `demote` puts it back.
    private void vacate(Owner user, Path directory, Path successor) {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) return;
        ReplicaDirectory replica = replica(user);
        try {
            if (content(directory) == Content.EMPTY) Files.delete(directory);
            else if (successor.equals(replica.current())
                    && Files.notExists(replica.parked())
                    && !isOfSystemAccount(directory)) Durable.rename(directory, replica.parked());
        } catch (IOException failed) {
            // The caller sets the directory aside.
        }
    }

    /// Returns the account label for a directory whose place another one takes. The directory may have changed since
    /// its last generation, so it gets a lineage that no other copy includes.
    private static HomeLabel displaced(HomeLabel label) {
        return label.accountOnly().with(FormerCopies.UNKNOWN);
    }

    public void markRedundant(String directory) {
        try {
            labels.mark(AsideDirectories.redundantMark(directory), true);
        } catch (IOException diskFull) {
            // Without the mark, the directory is kept and reported instead of being deleted.
        }
    }

    /// Deletes all records of a set-aside directory that no longer exists.
    void forget(String directory) throws IOException {
        labels.write(directory, HomeLabel.NONE);
        labels.write(AsideDirectories.accountLabel(directory), HomeLabel.NONE);
        labels.mark(AsideDirectories.redundantMark(directory), false);
    }

    private void writeAccountLabel(String directory, HomeLabel label) {
        try {
            labels.write(AsideDirectories.accountLabel(directory), label);
        } catch (IOException diskFull) {
            // Only a later deletion uses this label, and it can also handle a directory without one.
        }
    }

    /// @param label `HomeLabel.NONE`, unless the directory's owner is to get it back
    /// @param accountLabel see `AsideDirectories.accountLabel`. A lineage prevents the redundant mark
    private void moveAside(Owner user, Path directory, HomeLabel label, HomeLabel accountLabel) throws IOException {
        moveAside(user, directory, homes, label, accountLabel);
    }

    private void moveAside(Owner user, Path directory, Path into, HomeLabel label, HomeLabel accountLabel)
            throws IOException {
        if (Files.notExists(directory, LinkOption.NOFOLLOW_LINKS)) return;
        Instant time = Instant.now();
        while (Files.exists(into.resolve(ASIDE + user + "." + TIME.format(time)), LinkOption.NOFOLLOW_LINKS))
            time = time.plusMillis(1);
        String name = ASIDE + user + "." + TIME.format(time);
        labels.write(name, label);
        writeAccountLabel(name, accountLabel);
        if (label.equals(HomeLabel.NONE) && accountLabel.lineage().isEmpty()) markRedundant(name);
        Files.move(directory, into.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        seal(into.resolve(name));
    }

    /// Takes a former home or replica away from its user's uid, so that only this process can access the directory.
    /// The uid can stay in use, and its user must no longer see the files.
    private void seal(Path directory) throws IOException {
        if (!separateUids || !Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) return;
        self.chown(directory);
        SessionDirectory.chmod(directory, SessionDirectory.MODE_SESSION_ONLY);
    }

    /// Makes all `.aside.*` directories inaccessible to users. COMPAT(c597d6f5): Such a directory can still be
    /// accessible if an earlier Carrel version created it, or if Carrel was killed during temporary access.
    public void sealAll() throws IOException {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(homes, ASIDE + "*")) {
            for (Path directory : all) seal(directory);
        }
    }

    // ---- held copies

    /// Temporary access to a former home or replica that Carrel has set aside. The directory's new owner can read
    /// it until `close` is called.
    public interface Unsealed extends AutoCloseable {
        Path directory();

        @Override
        void close() throws IOException;
    }

    public Unsealed unseal(StoredCopy held, Owner user) throws IOException, InterruptedException {
        Path directory = homes.resolve(name(held));
        if (held.kind() != Kind.HELD || !labels.read(name(held)).equals(held.label()))
            throw new IOException(
                    directory + " cannot be moved back into a home directory, because its status has changed");
        FileOwner before = owners.of(held.user());
        FileOwner after = owners.of(user);
        if (!before.equals(after)) Chown.changeOwner(directory, before, after);
        // The uid of the files is retired if the name has passed to another account.
        for (int uid : UidLabels.uidsOf(labels, held.user()))
            if (uid != before.uid() && uid != after.uid()) Chown.changeOwner(directory, new FileOwner(uid, uid), after);
        after.chown(directory);
        return new Unsealed() {
            @Override
            public Path directory() {
                return directory;
            }

            @Override
            public void close() throws IOException {
                seal(directory);
            }
        };
    }

    @Override
    public Optional<String> returnToUser(StoredCopy held, Owner user, AccountId account, String folder)
            throws IOException, InterruptedException {
        Path homePath = checkedHomePath(user);
        try (Unsealed unsealed = unseal(held, user)) {
            Optional<String> result = labels.locked(user, () -> {
                StoredCopy home = find(user, Kind.HOME);
                if (home.label().isOfOtherAccountThan(Optional.of(account)))
                    throw new IOException("the home directory of " + user + " belongs to another account");
                if (content(homePath) != Content.MISSING) {
                    shareWithMembers(user, unsealed.directory());
                    return Optional.of(moveInto(homePath, unsealed.directory(), folder));
                }
                install(user, unsealed.directory(), held.label().with(account));
                return Optional.empty();
            });
            forget(name(held));
            return result;
        }
    }

    /// Returns the path of the user's home directory, after checking that the user's uid owns the directory. The
    /// name alone proves nothing: `<homes>/bob` may belong to another user whose system account is `bob`.
    private Path checkedHomePath(Owner user) throws IOException {
        if (hasMembers(user)) return folders.verifiedHomeOf(user);
        Path homePath = homePaths.of(user);
        if (content(homePath) == Content.MISSING) {
            if (homePath.equals(homes.resolve(user.value()))) return homePath;
            throw new IOException(homePath + ", the home directory of " + user + ", does not exist");
        }
        if (separateUids
                && (int) Files.getAttribute(homePath, "unix:uid")
                        != owners.of(user).uid())
            throw new IOException(homePath + " is not owned by the uid of " + user);
        return homePath;
    }

    /// Moves `files` into a home as a new folder. A number is added to the name if the name is taken.
    /// @return the name of the folder
    public static String moveInto(Path home, Path files, String folder) throws IOException {
        require(!folder.contains("/") && !folder.startsWith("."), "invalid folder name: " + folder);
        for (int number = 1; number <= MAX_FOLDERS_WITH_ONE_NAME; number++) {
            String name = number == 1 ? folder : folder + " (" + number + ")";
            if (Files.exists(home.resolve(name), LinkOption.NOFOLLOW_LINKS)) continue;
            Durable.rename(files, home.resolve(name));
            return name;
        }
        throw new FileAlreadyExistsException(home.resolve(folder).toString());
    }
}
