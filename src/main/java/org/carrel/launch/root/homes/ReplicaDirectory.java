package org.carrel.launch.root.homes;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.carrel.base.file.Durable;
import org.carrel.domain.home.SnapshotRetention;
import org.carrel.domain.home.StoredCopy.Content;
import org.carrel.domain.user.Owner;
import org.carrel.launch.root.accounts.UserProgram;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;

/// The directory that holds the replica of one user's home, and snapshots of that replica.
///
/// Root owns the directory, so that the user's programs cannot replace its subdirectories with links. Carrel accesses
/// the user's files inside the subdirectories only with the user's rights.
///
/// | name | content |
/// |---|---|
/// | `files` | the replica |
/// | `snapshots/<time>` | the replica as it was until that time; unchanged files are hard links |
/// | `former/<milliseconds>` | a link to the snapshot that was the replica of that time |
/// | `former/<milliseconds>.outdated` | marks a replica that other nodes had overtaken; see `markOutdated` |
/// | `incomplete/<inode>` | marks a version that lacks files; renaming keeps the inode |
/// | `incoming` | a transfer in progress |
/// | `basis` | during a transfer, hard links to the files of the replica that have no hidden changes |
/// | `complete` | a finished transfer that is about to become `files` |
/// | `returned` | files that are on their way into the user's home on this node |
/// | `parked` | while the home is on this node, the directory that apps without files had here before |
/// | `shared`, `unsharing` | see `SharedSnapshots` |
/// | `older/<date>` | old versions of files, left by an earlier Carrel release |
///
/// @param separateUids whether each user has a separate uid
public record ReplicaDirectory(Path root, Owner user, boolean separateUids, LocalHomeFiles.Owners owners) {
    public static final String CURRENT = "files";
    public static final String INCOMING = "incoming";
    public static final String BASIS = "basis";
    public static final String RETURNED = "returned";
    private static final String FORMER = "former";
    private static final String OUTDATED = ".outdated";
    private static final String INCOMPLETE = "incomplete";
    /// Each inode counts as at least one block, so that a limit on space also limits inodes.
    private static final long MIN_INODE_KIB = 4;
    /// Each transfer adds one snapshot, so the number still falls. One unusual snapshot cannot erase the history.
    private static final int MAX_DELETED_AT_ONCE = 2;

    private static final Duration MEASURE_TIMEOUT = Duration.ofMinutes(2);

    /// A script that empties a directory, after making its subdirectories writable. The script never changes the
    /// mode of a file, because other snapshots may share the file through a hard link.
    private static final String EMPTY_SCRIPT = """
            find "$1" -xdev -type d ! -perm -u+rwx -exec chmod u+rwx {} \\;
            exec find "$1" -xdev -mindepth 1 -delete
            """;

    /// Returns the path of the replica, which may not exist. If a crash interrupted `commit` after the old replica
    /// was moved away, returns the path of the newly transferred files.
    public Path current() {
        Path files = root.resolve(CURRENT);
        Path complete = root.resolve("complete");
        return Files.notExists(files) && Files.exists(complete) ? complete : files;
    }

    Path parked() {
        return root.resolve("parked");
    }

    /// Creates an empty directory for a transfer.
    /// @param name such as `INCOMING`, `BASIS` or `RETURNED`
    public Path prepare(String name) throws IOException, InterruptedException {
        Path directory = root.resolve(name);
        delete(directory);
        if (Files.notExists(root)) Directories.create(root, separateUids);
        Files.createDirectory(directory);
        owners.of(user).chown(directory);
        SessionDirectory.chmod(directory, SessionDirectory.MODE_SESSION_ONLY);
        return directory;
    }

    /// Records whether a transfer lacks files, so that `files.pl` can warn a user who restores from it.
    public void markIncomplete(Path version, boolean isIncomplete) throws IOException {
        if (isIncomplete) {
            Directories.create(root.resolve(INCOMPLETE), separateUids);
            Files.write(markOf(version), new byte[0]);
        } else Files.deleteIfExists(markOf(version));
    }

    private Path markOf(Path version) throws IOException {
        long inode = (Long) Files.getAttribute(version, "unix:ino", LinkOption.NOFOLLOW_LINKS);
        return root.resolve(INCOMPLETE).resolve(Long.toUnsignedString(inode));
    }

    private void deleteExpiredMarks() throws IOException {
        Path folder = root.resolve(INCOMPLETE);
        if (Files.notExists(folder)) return;
        List<Path> needed = new ArrayList<>();
        for (Instant time : snapshots()) needed.add(markOf(snapshot(time)));
        if (Files.exists(current())) needed.add(markOf(current()));
        try (Stream<Path> marks = Files.list(folder)) {
            for (Path mark : marks.toList()) if (!needed.contains(mark)) Files.delete(mark);
        }
        if (HomesDirectory.content(folder) == Content.EMPTY) Files.delete(folder);
    }

    /// Replaces the replica with the files of the finished transfer. The previous replica becomes a snapshot.
    /// @param replicaTime the time in the label of the previous replica
    void commit(Instant now, Optional<Instant> replicaTime) throws IOException {
        adopt(root.resolve(INCOMING), now, replicaTime);
    }

    /// Works like `commit`, for any directory on the same file system.
    void adopt(Path files, Instant now, Optional<Instant> replicaTime) throws IOException {
        Path complete = root.resolve("complete");
        if (Files.exists(complete)) rotate(now, replicaTime);
        Files.move(files, complete, StandardCopyOption.ATOMIC_MOVE);
        rotate(now, replicaTime);
    }

    private void rotate(Instant now, Optional<Instant> replicaTime) throws IOException {
        retire(now, replicaTime);
        Durable.rename(root.resolve("complete"), root.resolve(CURRENT));
    }

    /// Turns the replica into a snapshot.
    public void retire(Instant now, Optional<Instant> replicaTime) throws IOException {
        Path files = root.resolve(CURRENT);
        if (Files.notExists(files)) return;
        Directories.create(root.resolve("snapshots"), separateUids);
        Instant time = now;
        while (Files.exists(snapshot(time))) time = time.plusMillis(1);
        if (replicaTime.isPresent()) linkFormerReplica(listedTime(replicaTime.get(), snapshots()), time);
        Files.move(files, snapshot(time), StandardCopyOption.ATOMIC_MOVE);
    }

    /// The link must exist before the replica is renamed, because a worker may be about to open the replica.
    private void linkFormerReplica(Instant listedTime, Instant snapshotTime) {
        // If a clock was set back, the next replica is listed with the same time, and must not be hidden.
        if (snapshotTime.toEpochMilli() <= listedTime.toEpochMilli()) return;
        try {
            Path folder = root.resolve(FORMER);
            Directories.create(folder, separateUids);
            Files.createSymbolicLink(formerReplica(listedTime), folder.relativize(snapshot(snapshotTime)));
        } catch (IOException _) {
            // A full disk must not stop the update. The version can still be listed again, with its new time.
        }
    }

    /// Records that the replica, which is about to become a snapshot, has missed versions of the home. Its
    /// snapshot is then listed with the replica's time. It would otherwise pass for newer than those versions.
    /// @param replicaTime the time in the replica's label
    public void markOutdated(Instant replicaTime) {
        try {
            Path former = formerReplica(listedTime(replicaTime, snapshots()));
            Directories.create(root.resolve(FORMER), separateUids);
            // As a link, the mark expires with the snapshot.
            Files.createSymbolicLink(
                    Path.of(former + OUTDATED), root.resolve(FORMER).relativize(former));
        } catch (IOException _) {
            // A full disk must not stop the update. The version is still listed, with a later time.
        }
    }

    /// Returns the time of each snapshot that was an outdated replica.
    private Map<Path, Instant> outdatedSnapshots() throws IOException {
        Map<Path, Instant> times = new HashMap<>();
        try (DirectoryStream<Path> marks = Files.newDirectoryStream(root.resolve(FORMER), "*" + OUTDATED)) {
            for (Path mark : marks) {
                if (Files.notExists(mark)) continue;
                Instant time = Instant.ofEpochMilli(
                        Long.parseLong(Files.readSymbolicLink(mark).toString()));
                Path snapshot = mark.resolveSibling(Files.readSymbolicLink(formerReplica(time)));
                times.put(snapshot.normalize(), time);
            }
        } catch (NoSuchFileException _) {
            // No replica has become a snapshot, or the links are just expiring.
        }
        return times;
    }

    private void deleteExpiredLinks() throws IOException {
        if (Files.notExists(root.resolve(FORMER))) return;
        try (Stream<Path> links = Files.list(root.resolve(FORMER))) {
            for (Path link : links.toList()) if (Files.notExists(link)) Files.deleteIfExists(link);
        }
    }

    /// Deletes expired snapshots and the remains of interrupted transfers. If this directory is then empty, deletes
    /// it too.
    public void prune(Instant now) throws IOException, InterruptedException {
        for (Instant expired : SnapshotRetention.expired(snapshots(), now)) delete(snapshot(expired));
        if (snapshots().isEmpty()) new SharedSnapshots(this).forget();
        deleteExpiredLinks();
        deleteExpiredMarks();
        delete(root.resolve(INCOMING));
        delete(root.resolve(BASIS));
        delete(root.resolve(RETURNED));
        // COMPAT(c597d6f5): Older releases kept earlier versions of files in `older`.
        Path older = root.resolve("older");
        if (Files.exists(older)) run("exec find \"$1\" -mindepth 1 -maxdepth 1 -mtime +7 -exec rm -rf {} +", older);
        for (Path directory : List.of(older, root.resolve(FORMER), root.resolve("snapshots"), root))
            if (HomesDirectory.content(directory) == Content.EMPTY) Files.delete(directory);
    }

    /// See `ReplicaFiles.limitSnapshots`.
    public void limitSnapshots(long maxBytes, Instant now) throws IOException, InterruptedException {
        List<Instant> all = snapshots();
        if (all.size() <= SnapshotRetention.MIN_KEPT) return;
        long maxCount = maxBytes / unsharedBytes(snapshot(Collections.max(all)));
        List<Instant> surplus = SnapshotRetention.surplus(all, maxCount, now);
        for (Instant time : surplus.stream().limit(MAX_DELETED_AT_ONCE).toList()) delete(snapshot(time));
    }

    /// Returns the space of a snapshot's folders, and of the files that no other version has. A large file that was
    /// added or deleted once is shared with a neighbor, so it costs the user no snapshots.
    private long unsharedBytes(Path version) throws IOException, InterruptedException {
        List<String> find = List.of(
                "find", version.toString(), "-xdev", "(", "-type", "d", "-o", "-links", "1", ")", "-printf", "%k\\n");
        LongAdder kib = new LongAdder();
        // The exit status is ignored, because an unreadable folder only makes the estimate lower.
        UserProgram.describe(uid(), find).streamLines(MEASURE_TIMEOUT, line -> {
            if (line.matches("[0-9]{1,12}")) kib.add(Math.max(MIN_INODE_KIB, Long.parseLong(line)));
        });
        return Math.max(MIN_INODE_KIB, kib.sum()) << 10;
    }

    /// Deletes rsync's temporary directories from the replica. COMPAT(c597d6f5): An earlier Carrel version left them
    /// there when a transfer was interrupted (rsync(1), `--delay-updates`).
    public void deletePartialFiles() throws IOException, InterruptedException {
        if (Files.exists(current())) run("exec find \"$1\" -type d -name .~tmp~ -prune -exec rm -rf {} +", current());
    }

    /// Returns the replica and its snapshots by time. A snapshot shows the files just before the time in its
    /// name, unless its replica was outdated.
    /// @param replicaTime the time in the replica's label
    public NavigableMap<Instant, Path> versions(Optional<Instant> replicaTime) throws IOException {
        NavigableMap<Instant, Path> versions = new TreeMap<>();
        List<Instant> snapshots = snapshots();
        Map<Path, Instant> outdated = outdatedSnapshots();
        for (Instant time : snapshots)
            versions.put(outdated.getOrDefault(snapshot(time).normalize(), time.minusMillis(1)), snapshot(time));
        replicaTime.ifPresent(time -> versions.put(listedTime(time, snapshots), current()));
        return versions;
    }

    /// The label is written after the replica is replaced. Until then, the newest snapshot has the time.
    private static Instant listedTime(Instant replicaTime, List<Instant> snapshots) {
        Instant newest = replicaTime.truncatedTo(ChronoUnit.MILLIS);
        for (Instant time : snapshots) if (time.isAfter(newest)) newest = time;
        return newest;
    }

    /// Finds one of the `versions`, even if it was the replica when it was listed and has since become a snapshot.
    public Optional<Path> version(Instant time, Optional<Instant> replicaTime) throws IOException {
        Path listed = versions(replicaTime).get(time);
        if (listed != null) return Optional.of(listed);
        Path link = formerReplica(time);
        return Files.exists(link) ? Optional.of(link) : Optional.empty();
    }

    private Path formerReplica(Instant time) {
        return root.resolve(FORMER).resolve(Long.toString(time.toEpochMilli()));
    }

    private Path snapshot(Instant time) {
        return root.resolve("snapshots").resolve(HomesDirectory.TIME.format(time));
    }

    List<Path> snapshotsNewestFirst() throws IOException {
        return snapshots().stream().sorted().map(this::snapshot).toList().reversed();
    }

    private List<Instant> snapshots() throws IOException {
        List<Instant> times = new ArrayList<>();
        try (Stream<Path> all = Files.list(root.resolve("snapshots"))) {
            for (Path snapshot : all.toList())
                try {
                    times.add(HomesDirectory.TIME.parse(snapshot.getFileName().toString(), Instant::from));
                } catch (DateTimeParseException renamed) {
                    // An administrator renamed the snapshot to keep it.
                }
        } catch (NoSuchFileException none) {
            return List.of();
        }
        return times;
    }

    public void delete(Path directory) throws IOException, InterruptedException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) return;
        run(EMPTY_SCRIPT, directory);
        Files.delete(directory);
    }

    /// Runs a shell script with the user's rights.
    public void run(String script, Path... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", script, "carrel-replica"));
        for (Path argument : arguments) command.add(argument.toString());
        try (UserProgram program = start(command, Map.of())) {
            program.awaitSuccess("could not update the replica of the home directory of " + user);
        }
    }

    public UserProgram start(List<String> command, Map<String, String> environment) throws IOException {
        return UserProgram.start(uid(), command, environment);
    }

    /// Returns the uid for programs that access the user's files, or empty for the uid of this process.
    public OptionalInt uid() throws IOException {
        return separateUids ? OptionalInt.of(owners.of(user).uid()) : OptionalInt.empty();
    }
}
