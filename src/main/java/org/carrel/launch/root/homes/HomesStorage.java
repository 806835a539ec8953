package org.carrel.launch.root.homes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.file.MountPoints;
import org.carrel.domain.home.StoredCopy;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.host.Directories;

/// Checks that the homes directory is the storage that this node has used before, and not a bare mount point or
/// another directory (docs/adr/0083).
///
/// The storage has an identity in `.labels`, and the node records that identity in its state directory. Every check
/// reads both files, because a mount can disappear at any time, and another process can accept new storage.
///
/// The public methods have a timeout. The other methods block while a file server hangs.
public final class HomesStorage {
    /// The name of the node's record in the state directory.
    public static final String RECORD = "homes-identity";

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Path homes;
    private final Path state;
    private final Path localHomes;
    private final Path fstab;
    private final FileTimeouts timeouts = new FileTimeouts();

    /// Signals that the homes directory must not be used. Users may see the message.
    public static final class Unavailable extends IOException {
        private static final long serialVersionUID = 1;

        /// The explanation for administrators.
        public final String problem;

        Unavailable(String problem) {
            super(problem + "; try again later, or contact your administrator");
            this.problem = problem;
        }
    }

    /// @param shared the value of `homes.shared`, or an empty string for homes in the state directory
    /// @param mountPoint the mount point of the file system that had the homes
    /// @param unusedMount a mount point from fstab that the homes did not need, or an empty string
    private record Recorded(String identity, String shared, String mountPoint, String unusedMount) {}

    public HomesStorage(Directories directories) {
        this(directories, Path.of("/etc/fstab"));
    }

    HomesStorage(Directories directories, Path fstab) {
        this.homes = directories.homes().normalize();
        this.state = directories.state().normalize();
        this.localHomes = Directories.below(state, directories.run()).homes();
        this.fstab = fstab;
    }

    /// Returns the reason why Carrel refuses the homes directory, if it does.
    public Optional<String> problem() throws IOException, InterruptedException {
        try {
            timeouts.run(homes, TIMEOUT, this::verify);
            return Optional.empty();
        } catch (Unavailable refused) {
            return Optional.of(refused.problem);
        }
    }

    /// Makes whatever is now in the homes directory this node's storage.
    public void accept() throws IOException, InterruptedException {
        timeouts.run(homes, TIMEOUT, () -> {
            Files.createDirectories(state);
            Files.createDirectories(homes);
            record(identityOf(homes).readOrCreate(Optional.empty()));
            return true;
        });
    }

    /// Accepts replaced storage for a restore. A bare mount point stays refused, because the restored homes would
    /// disappear under the mount.
    public void acceptIfMounted() throws IOException, InterruptedException {
        if (problem().isEmpty()) return;
        Optional<Recorded> here = recorded().filter(it -> it.shared().equals(shared()));
        if (here.isPresent() && !isMounted(here.get())) return;
        if (timeouts.run(homes, TIMEOUT, () -> MountPoints.missingFor(homes, fstab))
                .isEmpty()) accept();
    }

    /// Returns whether this node has last used the homes at this path.
    public boolean wasLastUsed() throws IOException {
        return recorded().filter(it -> it.shared().equals(shared())).isPresent();
    }

    /// Checks the storage without changing anything.
    /// @return the identity of the storage, or empty if it has none yet
    /// @throws Unavailable if the directory is not this node's storage
    public Optional<String> verify() throws IOException {
        Optional<Recorded> recorded = recorded();
        Optional<String> found = readIdentity();
        if (recorded.isEmpty() || leavesNothingBehind(recorded.get(), found)) {
            if (found.isEmpty()) verifyFirstUse();
            return found;
        }
        Recorded before = recorded.get();
        // After a move to shared storage, the outdated originals still have the same identity.
        if (isLocal() && !before.shared().isEmpty()) throw movedFrom(Path.of(before.shared()));
        if (found.equals(Optional.of(before.identity()))) {
            verifyNotUnderMountPoint(before);
            return found;
        }
        if (!before.shared().equals(shared()))
            throw movedFrom(before.shared().isEmpty() ? localHomes : Path.of(before.shared()));
        if (!isMounted(before)) throw unavailable(before.mountPoint() + " is not mounted");
        // This is a new local disk. The uids are in the state directory, and replicas bring the homes back.
        if (isLocal() && found.isEmpty()) return Optional.of(before.identity());
        throw unavailable("the directory is not the storage that this node used before");
    }

    /// A read that has waited for a hung mount fails when an administrator replaces that mount. A second read reaches
    /// the new mount.
    private Optional<String> readIdentity() throws IOException {
        try {
            return identityOf(homes).read();
        } catch (FileSystemException interrupted) {
            return identityOf(homes).read();
        }
    }

    /// If the homes were copied to a file system that is mounted over them, the outdated originals have the same
    /// identity. They reappear when that mount is missing.
    private void verifyNotUnderMountPoint(Recorded before) throws IOException {
        String mountPoint = before.mountPoint();
        // A record that names its own mount point has moved together with the homes.
        if (homes.toRealPath().startsWith(mountPoint)
                && !state.toRealPath().startsWith(mountPoint)
                && !isMounted(before)) throw unavailable(mountPoint + " is not mounted");
        // If the whole state directory is under the mount point, the record is outdated too.
        String missing = missingMount();
        if (!missing.isEmpty() && !missing.equals(before.unusedMount())) throw unavailable(missing + " is not mounted");
    }

    private String missingMount() throws IOException {
        return MountPoints.missingFor(homes, fstab).map(Path::toString).orElse("");
    }

    /// Returns whether `homes.shared` was set before any user had saved a file, as on a new installation.
    private boolean leavesNothingBehind(Recorded before, Optional<String> found) throws IOException {
        Optional<String> identity = Optional.of(before.identity());
        return !isLocal()
                && before.shared().isEmpty()
                && !found.equals(identity)
                && identityOf(localHomes).read().equals(identity)
                && !hasLocalFiles();
    }

    /// Looks for signs that the homes are elsewhere. COMPAT(0.10.0): New nodes and nodes of versions up to 0.10.0 have
    /// no record.
    private void verifyFirstUse() throws IOException {
        Path uidsCopy = state.resolve(Uids.COPY);
        boolean hadSharedUids = Files.exists(uidsCopy) && Files.size(uidsCopy) > 0;
        if (!isLocal() && hadSharedUids && Files.notExists(homes.resolve(Uids.FILE)))
            throw unavailable("the file `uids` that this node used before is missing");
        if (isInUse()) return;
        Optional<Path> unmounted = MountPoints.missingFor(homes, fstab);
        if (unmounted.isPresent()) throw unavailable(unmounted.get() + " is not mounted");
        if (!isLocal() && hasLocalFiles()) throw movedFrom(localHomes);
    }

    /// Checks and records the storage. An unused directory gets no identity, because it may be a bare mount point.
    public synchronized void remember() throws IOException {
        Optional<String> identity = verify();
        if (identity.isPresent() || isInUse()) record(identityOf(homes).readOrCreate(identity));
    }

    private boolean isInUse() throws IOException {
        return hasEntry(homes, entry -> isUsersDirectory(entry) || entry.endsWith(".folders"));
    }

    private boolean hasLocalFiles() throws IOException {
        return hasEntry(
                localHomes,
                entry -> isUsersDirectory(entry) && HomesDirectory.content(entry) == StoredCopy.Content.FILES);
    }

    private static boolean isUsersDirectory(Path entry) {
        return HomesDirectory.parse(entry.getFileName().toString()).isPresent();
    }

    private static boolean hasEntry(Path directory, DirectoryStream.Filter<Path> filter) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) if (filter.accept(entry)) return true;
            return false;
        } catch (NoSuchFileException missing) {
            return false;
        }
    }

    private Optional<Recorded> recorded() throws IOException {
        Path file = state.resolve(RECORD);
        if (Files.notExists(file)) return Optional.empty();
        List<String> lines = Files.readAllLines(file);
        if (lines.size() < 3) throw unavailable(file + " is damaged");
        return Optional.of(
                new Recorded(lines.get(0), lines.get(1), lines.get(2), lines.size() > 3 ? lines.get(3) : ""));
    }

    private void record(String identity) throws IOException {
        Path file = state.resolve(RECORD);
        String text = identity + "\n" + shared() + "\n" + MountPoints.containing(homes) + "\n" + missingMount() + "\n";
        if (Files.notExists(file) || !Files.readString(file).equals(text))
            AtomicFile.replace(file, text.getBytes(StandardCharsets.UTF_8), "rw-r--r--");
    }

    private static StorageIdentity identityOf(Path homes) {
        return new StorageIdentity(homes.resolve(HomeLabels.DIRECTORY).resolve(".identity"));
    }

    private static boolean isMounted(Recorded recorded) throws IOException {
        return recorded.mountPoint().equals("/") || MountPoints.types().containsKey(recorded.mountPoint());
    }

    private boolean isLocal() {
        return homes.equals(localHomes);
    }

    private String shared() {
        return isLocal() ? "" : homes.toString();
    }

    private Unavailable movedFrom(Path before) {
        return unavailable("this node last used those in " + before);
    }

    private Unavailable unavailable(String reason) {
        return new Unavailable("the home directories in " + homes + " are not available, because " + reason);
    }
}
