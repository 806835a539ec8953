package org.carrel.launch.root.homes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.user.Owner;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;

/// A directory that is named after a user, and whose files belong to one of Carrel's uids.
///
/// A locked directory belongs to root and has mode 0700. Its group records the uid, so the lock needs no disk space and
/// is the same for all nodes.
record OwnedDirectory(Path path, Owner user, Kind kind, int uid, boolean isLocked) {
    private static final int LOCKED_MODE = 0700;

    static Optional<OwnedDirectory> read(Path path, Owner user, Kind kind) throws IOException {
        try {
            Map<String, Object> stat =
                    Files.readAttributes(path, "unix:uid,gid,mode,isDirectory", LinkOption.NOFOLLOW_LINKS);
            if (!Objects.equals(stat.get("isDirectory"), true)) return Optional.empty();
            int uid = number(stat, "uid");
            int gid = number(stat, "gid");
            if (uid == 0 && Uids.isInCarrelRange(gid) && (number(stat, "mode") & 0777) == LOCKED_MODE)
                return Optional.of(new OwnedDirectory(path, user, kind, gid, true));
            if (kind == Kind.REPLICA)
                uid = (int) Files.getAttribute(anyVersionIn(path), "unix:uid", LinkOption.NOFOLLOW_LINKS);
            return Uids.isInCarrelRange(uid)
                    ? Optional.of(new OwnedDirectory(path, user, kind, uid, false))
                    : Optional.empty();
        } catch (NoSuchFileException | NotDirectoryException gone) {
            return Optional.empty();
        }
    }

    private static int number(Map<String, Object> stat, String name) {
        return (int) Objects.requireNonNull(stat.get(name));
    }

    private static Path anyVersionIn(Path replica) throws IOException {
        Path current = replica.resolve(ReplicaDirectory.CURRENT);
        if (Files.exists(current)) return current;
        try (Stream<Path> snapshots = Files.list(replica.resolve("snapshots"))) {
            return snapshots.findAny().orElse(replica);
        }
    }

    void lock() throws IOException {
        // The mode is set twice: first for a crash in between, and again because the owner could have changed it.
        SessionDirectory.chmod(path, LOCKED_MODE);
        new FileOwner(0, uid).chown(path);
        SessionDirectory.chmod(path, LOCKED_MODE);
    }

    /// @param owner the owner of the files
    void unlock(FileOwner owner) throws IOException {
        if (kind == Kind.REPLICA) {
            Directories.create(path, true);
            new FileOwner(0, 0).chown(path);
        } else owner.chown(path);
    }
}
