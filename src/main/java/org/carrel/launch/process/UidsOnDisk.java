package org.carrel.launch.process;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.file.MountPoints;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.SystemAccountMapping;

/// Finds out which uids own the homes and replicas. The uid file can be lost, outdated or left behind when homes are
/// copied, but the kernel goes by the owners on the disk.
final class UidsOnDisk implements Uids.Homes {
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration MOUNT_TIMEOUT = Duration.ofMillis(500);

    private final Path homes;
    private final Path uidFile;
    private final SystemAccountMapping accounts;
    private final HomesStorage storage;
    private final FileTimeouts timeouts = new FileTimeouts();
    private volatile Map<Integer, Set<Owner>> lastScan = Map.of();

    UidsOnDisk(Directories directories, Path uidFile) {
        this.homes = directories.homes();
        this.uidFile = uidFile;
        this.accounts = directories.accounts();
        this.storage = new HomesStorage(directories);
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
        storage.verify();
        if (Files.notExists(homes)) return Map.of();
        Path real = homes.toRealPath();
        Set<String> mounts = Set.copyOf(MountPoints.below(real.toString()));
        Map<Integer, Set<Owner>> users = new HashMap<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(real)) {
            for (Path entry : entries) {
                Optional<StoredCopy> copy =
                        HomesDirectory.parse(entry.getFileName().toString());
                if (copy.isEmpty()) continue;
                Path files =
                        copy.get().kind() == StoredCopy.Kind.REPLICA ? entry.resolve(ReplicaDirectory.CURRENT) : entry;
                Optional<Integer> uid = mounts.contains(entry.toString()) ? ownerOfMount(files) : ownerOf(files);
                if (uid.filter(Uids::isInCarrelRange).isPresent())
                    users.computeIfAbsent(uid.get(), _ -> new HashSet<>())
                            .add(copy.get().user());
            }
        }
        lastScan = users;
        return users;
    }

    /// A home that is a separate mount may hang or fail, which must not affect other users.
    private Optional<Integer> ownerOfMount(Path home) {
        try {
            return timed(home, MOUNT_TIMEOUT, () -> ownerOf(home));
        } catch (IOException unavailable) {
            return Optional.empty();
        }
    }

    private static Optional<Integer> ownerOf(Path files) throws IOException {
        try {
            return Optional.of((int) Files.getAttribute(files, "unix:uid", LinkOption.NOFOLLOW_LINKS));
        } catch (NoSuchFileException gone) {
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
