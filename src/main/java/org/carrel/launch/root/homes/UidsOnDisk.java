package org.carrel.launch.root.homes;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.file.MountPoints;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.host.Directories;

/// Finds out which uids own the homes and replicas. The uid file can be lost, outdated or left behind when homes are
/// copied, but the kernel goes by the owners on the disk.
public final class UidsOnDisk implements Uids.Homes {
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration MOUNT_TIMEOUT = Duration.ofMillis(500);

    private final Path homes;
    private final Path uidFile;
    private final SystemAccountMapping accounts;
    private final HomesStorage storage;
    private final FileTimeouts timeouts = new FileTimeouts();
    private volatile Map<Integer, Set<Owner>> lastScan = Map.of();

    public UidsOnDisk(Directories directories, Path uidFile) {
        this.homes = directories.homes();
        this.uidFile = uidFile;
        this.accounts = directories.accounts();
        this.storage = new HomesStorage(directories);
    }

    /// Returns the assignments in the file, which take the owners of the existing homes into account.
    public static Uids uidsFor(Directories directories, Path file) {
        Path state = directories.state();
        Optional<Path> copy =
                file.equals(state.resolve(Uids.FILE)) ? Optional.empty() : Optional.of(state.resolve(Uids.COPY));
        return new Uids(file, copy, new UidsOnDisk(directories, file));
    }

    @Override
    public void verifyUidFile() throws IOException {
        if (uidFile.startsWith(homes)) storage.verify();
    }

    @Override
    public boolean mayHaveSystemAccount(Owner user) {
        return accounts.accountOf(user).isPresent();
    }

    @Override
    public Map<Integer, Set<Owner>> usersByUid() throws IOException {
        if (uidFile.startsWith(homes) || Files.notExists(uidFile)) return scan();
        try {
            return timed(homes, SCAN_TIMEOUT, this::scan);
        } catch (IOException unavailable) {
            // The uid file is intact on another disk, so a new user can still start an app that needs no home.
            return lastScan;
        }
    }

    private Map<Integer, Set<Owner>> scan() throws IOException {
        Map<Integer, Set<Owner>> users = new HashMap<>();
        for (OwnedDirectory directory : directories())
            users.computeIfAbsent(directory.uid(), _ -> new HashSet<>()).add(directory.user());
        lastScan = users;
        return users;
    }

    /// Returns the directories whose files belong to one of Carrel's uids.
    List<OwnedDirectory> directories() throws IOException {
        storage.verify();
        if (Files.notExists(homes)) return List.of();
        Path real = homes.toRealPath();
        Set<String> mounts = Set.copyOf(MountPoints.below(real.toString()));
        List<OwnedDirectory> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(real)) {
            for (Path entry : entries) {
                Optional<StoredCopy> copy =
                        HomesDirectory.parse(entry.getFileName().toString());
                if (copy.isEmpty()) continue;
                FileTimeouts.Work<Optional<OwnedDirectory>> read = () ->
                        OwnedDirectory.read(entry, copy.get().user(), copy.get().kind());
                (mounts.contains(entry.toString()) ? readMount(entry, read) : read.run()).ifPresent(found::add);
            }
        }
        return found;
    }

    /// A home that is a separate mount may hang or fail, which must not affect other users.
    private Optional<OwnedDirectory> readMount(Path home, FileTimeouts.Work<Optional<OwnedDirectory>> read) {
        try {
            return timed(home, MOUNT_TIMEOUT, read);
        } catch (IOException unavailable) {
            return Optional.empty();
        }
    }

    private <T> T timed(Path path, Duration timeout, FileTimeouts.Work<T> work) throws IOException {
        try {
            return timeouts.run(path, timeout, work);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + path);
        }
    }
}
