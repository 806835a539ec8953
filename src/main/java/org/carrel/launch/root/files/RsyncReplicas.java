package org.carrel.launch.root.files;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.carrel.base.Threads;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.Durable;
import org.carrel.base.file.MountPoints;
import org.carrel.domain.home.HomeContents;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.HomeLabel.Transfer;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Content;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.user.Owner;
import org.carrel.launch.root.accounts.UserProgram;
import org.carrel.launch.root.files.HiddenChanges.Action;
import org.carrel.launch.root.files.HiddenChanges.Plan;
import org.carrel.launch.root.homes.AsideDirectories;
import org.carrel.launch.root.homes.FolderFiles;
import org.carrel.launch.root.homes.HomesDirectory;
import org.carrel.launch.root.homes.LocalHomeFiles;
import org.carrel.launch.root.homes.ReplicaDirectory;
import org.carrel.launch.root.homes.SharedSnapshots;
import org.carrel.launch.root.host.PerlScript;
import org.carrel.launch.storage.ReplicaFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Transfers home directories with rsync, which runs with the user's rights at both ends. The sender is a read-only
/// rsync daemon (rsyncd.conf(5)). The receiver decides where the files are written. Both processes use standard input
/// and output, so no port is opened.
public record RsyncReplicas(HomesDirectory homes, LocalHomeFiles.Owners owners) implements ReplicaFiles {
    private static final Logger log = LoggerFactory.getLogger(RsyncReplicas.class);
    private static final Path RSYNC = Path.of("/usr/bin/rsync");
    /// The maximum number of folders to pass to `--compare-dest` in addition to the home directory. rsync accepts
    /// at most 20 such directories in total.
    private static final int MAX_COMPARED_FOLDERS = 19;
    /// How long rsync may keep running after the other end has closed the connection.
    private static final Duration EXIT_GRACE_PERIOD = Duration.ofSeconds(5);

    /// The replicas whose last transfer had extra work for hidden changes, and did not finish. The next transfer
    /// leaves out that work, so that a home that is too large for it is still replicated.
    private static final Set<Path> UNFINISHED = ConcurrentHashMap.newKeySet();

    /// The exit status for a partial transfer, in which some files could not be read. Source: rsync(1), "EXIT
    /// VALUES".
    private static final int EXIT_PARTIAL = 23;
    /// The exit status for files that vanished during the transfer, which is normal for a home that is in use.
    private static final int EXIT_VANISHED = 24;

    /// The configuration of the sending rsync daemon.
    ///
    /// It sets `uid`, because a daemon that runs as root would otherwise switch to `nobody`. It turns off `munge
    /// symlinks`, because symbolic links are a risk only for the side that receives files.
    private static final String DAEMON_CONFIG = """
            uid = %CARREL_UID%
            use chroot = no
            munge symlinks = no
            read only = yes
            list = no
            reverse lookup = no
            log file = /dev/null
            timeout = 120
            [home]
            path = %CARREL_HOME%
            """;

    /// The configuration for a group folder. With numeric IDs, rsync loads no name service from the members' files.
    private static final String FOLDER_CONFIG =
            DAEMON_CONFIG + "numeric ids = yes\noutgoing chmod = %CARREL_MODES%,Dg+s\n";

    /// A script that runs the rsync client with its connection on standard input and output.
    private static final String RECEIVE_SCRIPT = """
            exec 3<&0 4>&1 </dev/null >&2
            export RSYNC_CONNECT_PROG='cat <&3 4>&- & exec cat >&4 3<&-'
            exec rsync "$@" rsync://replica/home/ "$CARREL_INTO"
            """;

    /// The options for every transfer. Devices, sockets and pipes are not copied.
    private static final List<String> COMMON_OPTIONS = List.of(
            "--quiet", "--recursive", "--links", "--perms", "--times", "--hard-links", "--sparse", "--timeout=120");

    /// A script that starts a transfer (`$2`) with hard links to the files of the replica (`$1`), which is several
    /// times faster than `--link-dest`. Files with two names are left out, because rsync would keep them
    /// linked even if the home no longer does. rsync fills every gap, so errors are ignored.
    private static final String LINK_REPLICA = """
        export LC_ALL=C
        cp --archive --link "$1/." "$2" 2>/dev/null
        find "$2" -type d ! -perm -u+rwx -exec chmod u+rwx {} \\; -o ! -type d -printf '%20i %p\\0' |
          sort -z | uniq -z -D -w 20 | cut -z -b 22- | xargs -0 -r rm -f --
        """;

    /// A script that fills the gaps in a transfer (`$2`). For each missing file, it creates a hard link to the
    /// version in the previous replica (`$1`).
    private static final String KEEP_UNREADABLE =
            "exec rsync --recursive --links --perms --times --ignore-existing --link-dest=\"$1\" \"$1/\" \"$2/\"";

    /// A script that fails if a folder belongs to another uid, because the user may be unable to empty that folder.
    private static final String REQUIRE_OWN_FOLDERS = """
            [ -z "$(find "$1" -xdev -type d ! -uid "$(id -u)" -print -quit)" ] && exit
            echo 'a folder belongs to another user' >&2
            exit 1
            """;

    /// A script that deletes empty folders. It first opens the folders that their user had closed or made read-only.
    private static final String DELETE_EMPTY_FOLDERS = """
            find "$1" -xdev -type d ! -perm -u+rwx -exec chmod u+rwx {} \\;
            exec find "$1" -mindepth 1 -type d -empty -delete
            """;

    @Override
    public Optional<String> transferProblem() {
        return installationProblem();
    }

    public static Optional<String> installationProblem() {
        return Files.isExecutable(RSYNC)
                ? Optional.empty()
                : Optional.of("rsync is not installed; run: apt install rsync");
    }

    @Override
    public void serve(StoredCopy copy, Owner user, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        if (copy.kind() != Kind.HELD) {
            Path home = existingHome(user);
            BufferedInputStream requests = new BufferedInputStream(from);
            HiddenChanges.answer(home, asOwner(user, home), requests, to);
            serve(home, user, requests, to);
            return;
        }
        try (HomesDirectory.Unsealed held = homes.unseal(copy, user)) {
            String name = HomesDirectory.name(copy);
            homes.labels().mark(AsideDirectories.redundantMark(name), false);
            if (serve(held.directory(), user, from, to)) homes.markRedundant(name);
        }
    }

    @Override
    public void flush(Owner user) throws IOException {
        Durable.flushTrees(List.of(existingHome(user)));
    }

    @Override
    public String fingerprint(Owner user, Duration minAge) throws IOException, InterruptedException {
        Path home = existingHome(user);
        return HomeFingerprint.of(home, minAge, asOwner(user, home));
    }

    private Function<List<String>, ChildProgram> asOwner(Owner user, Path home) throws IOException {
        boolean isFolder = homes.hasMembers(user);
        List<String> prefix = isFolder ? FolderFiles.asMember(home, owners.of(user)) : List.of();
        OptionalInt uid = isFolder ? OptionalInt.empty() : homes.replica(user).uid();
        return command -> UserProgram.describe(
                uid, Stream.concat(prefix.stream(), command.stream()).toList());
    }

    private Path existingHome(Owner user) throws IOException {
        if (!homes.find(user, Kind.HOME).exists())
            throw new IOException("the home directory of " + user + " does not exist on this node");
        return homes.folders().homeOf(user);
    }

    /// Sends the directory through an rsync daemon. The receiver reports any failure.
    /// @return whether the daemon could read and send every file
    private boolean serve(Path directory, Owner user, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        try (UserProgram rsync = startDaemon(directory, user)) {
            relay(rsync, from, to);
            return rsync.awaitExit("could not send the files of " + user) == 0;
        }
    }

    /// Only root can read the files of all members of a group folder, so that daemon is confined to the folder instead.
    /// Where it cannot be confined, it has a member's rights, and reports the files that it cannot read.
    private UserProgram startDaemon(Path directory, Owner user) throws IOException {
        String modes = homes.hasMembers(user) ? FolderFiles.prepareCopy(directory) : "";
        if (homes.hasMembers(user) && FolderFiles.canChroot())
            return UserProgram.start(
                    OptionalInt.empty(),
                    daemon(".rsyncd-confined.conf", FOLDER_CONFIG + "use chroot = yes\n"),
                    // The C library must not look for locales and time zones in the folder either.
                    Map.of(
                            "CARREL_UID",
                            "0",
                            "CARREL_HOME",
                            directory.toString(),
                            "CARREL_MODES",
                            modes,
                            "LC_ALL",
                            "C",
                            "TZ",
                            "UTC0"));
        List<String> command = homes.hasMembers(user)
                ? daemon(".rsyncd-folder.conf", FOLDER_CONFIG)
                : daemon(".rsyncd.conf", DAEMON_CONFIG);
        return start(
                user,
                directory,
                command,
                Map.of(
                        "CARREL_UID",
                        Integer.toString(owners.of(user).uid()),
                        "CARREL_HOME",
                        directory.toString(),
                        "CARREL_MODES",
                        modes));
    }

    private List<String> daemon(String file, String config) throws IOException {
        Path settings = homes.resolve(file);
        if (Files.notExists(settings) || !Files.readString(settings).equals(config))
            AtomicFile.replace(settings, config.getBytes(StandardCharsets.UTF_8), "rw-r--r--");
        return List.of(RSYNC.toString(), "--server", "--daemon", "--config=" + settings, ".");
    }

    /// @param readable a directory of the owner that the program must be able to enter
    private UserProgram start(Owner user, Path readable, List<String> command, Map<String, String> environment)
            throws IOException {
        return homes.hasMembers(user)
                ? FolderFiles.startAsMember(readable, owners.of(user), command, environment)
                : homes.replica(user).start(command, environment);
    }

    @Override
    public void receive(Owner user, HomeLabel label, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        Transfer transfer = label.transfer().orElseThrow();
        ReplicaDirectory replica = homes.replica(user);
        StoredCopy previous = labeledReplica(user, label);
        // With -F, users can exclude more files in a `.rsync-filter`.
        List<String> options = new ArrayList<>(List.of("-F"));
        boolean isVerifying = transfer.verified().equals(transfer.at());
        Optional<Instant> since = changesSince(previous, transfer);
        // A node's copy of its own home has no lineage. The disk reserve is checked as bytes arrive, so rsync must not
        // rebuild a large file from a small delta.
        if (label.lineage().isEmpty()) options.add("--whole-file");
        Path incoming = replica.prepare(ReplicaDirectory.INCOMING);
        Path basis = replica.root().resolve(ReplicaDirectory.BASIS);
        try {
            InputStream data = new BufferedInputStream(from);
            // Only a sender that offers a fingerprint understands the request.
            Plan plan = transfer.fingerprint().isEmpty() || UNFINISHED.contains(replica.root())
                    ? Plan.NONE
                    : HiddenChanges.ask(replica, isVerifying ? Optional.empty() : since, data, to);
            if (plan.action() != Action.NOTHING) UNFINISHED.add(replica.root());
            if (previous.exists()) {
                options.add("--link-dest=" + (plan.action() == Action.USE_BASIS ? basis : replica.current()));
                if (isVerifying || plan.action() == Action.COMPARE_ALL) options.add("--checksum");
            }
            String missing = receive(user, incoming, inBackground(bytesPerSecond, options), data, to);
            if (!missing.isEmpty() && previous.exists()) replica.run(KEEP_UNREADABLE, replica.current(), incoming);
            // Do not replace a replica with an empty home. COMPAT(c597d6f5): A sender that reports a lineage has
            // already checked this, but earlier Carrel versions do neither.
            if (label.lineage().isEmpty()
                    && !homes.hasMembers(user)
                    && previous.content() == Content.FILES
                    && HomesDirectory.content(incoming) == Content.EMPTY)
                throw new IOException("the home directory of " + user
                        + " is empty, so Carrel kept the existing replica instead of overwriting it");
            replica.markIncomplete(incoming, !missing.isEmpty());
            Durable.flushTrees(List.of(replica.root()));
            Transfer done = plan.until().map(transfer::withChangesUntil).orElse(transfer.withDoubtSince(since));
            homes.commit(previous, label.with(done.withMissing(missing)), transfer.at());
            UNFINISHED.remove(replica.root());
        } finally {
            replica.delete(incoming);
            replica.delete(basis);
        }
    }

    private StoredCopy labeledReplica(Owner user, HomeLabel label) throws IOException {
        StoredCopy replica = homes.find(user, Kind.REPLICA);
        boolean isLabeled = replica.label().equals(HomeLabel.NONE) && homes.relabel(replica, label.accountOnly());
        return isLabeled ? replica.with(label.accountOnly()) : replica;
    }

    @Override
    public HomeContents inspect(Owner user) throws IOException, InterruptedException {
        if (homes.isOfSystemAccount(user)) return new HomeContents(0, 0, "it belongs to a system account");
        Path home = existingHome(user);
        // The import runs in another process, so only its directory shows that the home is about to be filled.
        if (Files.exists(home.resolveSibling(HomesDirectory.IMPORTING + user)))
            return new HomeContents(0, 0, "an import into it is running or was interrupted");
        Optional<String> mount = mountIn(home);
        if (mount.isPresent()) return new HomeContents(0, 0, mount.get() + " is a mount point");
        return HomeInspection.of(home, asOwner(user, home));
    }

    /// A bind mount can have the home's device number, so `find -xdev` does not stop at it.
    private static Optional<String> mountIn(Path home) throws IOException {
        Path real = home.toRealPath();
        if (MountPoints.containing(real).equals(real)) return Optional.of(real.toString());
        return MountPoints.below(real.toString()).stream().findFirst().map(it -> it.replaceAll("\\p{Cc}", "?"));
    }

    @Override
    public void receiveWhole(Owner user, HomeLabel label, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        if (homes.isOfSystemAccount(user)) throw new IOException(user + " has a system account on the receiving node");
        ReplicaDirectory replica = homes.replica(user);
        StoredCopy previous = labeledReplica(user, label);
        Path incoming = replica.prepare(ReplicaDirectory.INCOMING);
        try {
            List<String> options = new ArrayList<>(List.of("--specials"));
            if (previous.exists()) {
                replica.run(LINK_REPLICA, replica.current(), incoming);
                options.addAll(List.of("--checksum", "--delete", "--force", "--copy-dest=" + replica.current()));
            }
            String missing = receive(user, incoming, options, from, to);
            if (!missing.isEmpty()) throw new IOException("could not read all files of " + user + ": " + missing);
            replica.markIncomplete(incoming, false);
            Durable.flushTrees(List.of(replica.root()));
            homes.commit(previous, label, label.transfer().orElseThrow().at());
        } finally {
            replica.delete(incoming);
        }
    }

    @Override
    public void demote(Owner user, HomeLabel label) throws IOException, InterruptedException {
        if (homes.hasMembers(user) || homes.isOfSystemAccount(user))
            throw new IOException("the home directory of " + user + " cannot become a replica");
        Path home = existingHome(user);
        // The directory is deleted with the user's rights when it expires as a snapshot.
        Optional<String> mount = mountIn(home);
        if (mount.isPresent()) throw new IOException(mount.get() + " is a mount point");
        homes.replica(user).run(REQUIRE_OWN_FOLDERS, home);
        StoredCopy previous = labeledReplica(user, label);
        // This removes the remains of an interrupted transfer.
        Path incoming = homes.replica(user).prepare(ReplicaDirectory.INCOMING);
        Files.delete(incoming);
        homes.demote(home, previous, label);
    }

    /// Returns the time from which the replica may lack hidden changes, if it is known. The time of another sender
    /// says nothing about this sender's files.
    private static Optional<Instant> changesSince(StoredCopy previous, Transfer next) {
        if (!previous.exists()) return Optional.empty();
        return previous.label()
                .transfer()
                .flatMap(last -> last.changesUntil().map(at -> last.from().equals(next.from()) ? at : Instant.EPOCH));
    }

    @Override
    public Optional<String> receiveIntoFolder(
            Owner user, String folder, boolean isHandOver, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        Path home = existingHome(user);
        ReplicaDirectory replica = homes.replica(user);
        Path returned = replica.prepare(ReplicaDirectory.RETURNED);
        try {
            String missing = receive(user, returned, inBackground(bytesPerSecond, comparedWith(home)), from, to);
            // The sender keeps its copy, so an administrator can still find these files.
            if (!missing.isEmpty())
                log.warn(
                        "could not recover some of the files from the user's"
                                + " previous home directory user={} missing=\"{}\"",
                        user,
                        missing);
            replica.run(DELETE_EMPTY_FOLDERS, returned);
            if (HomesDirectory.content(returned) == Content.EMPTY) return Optional.empty();
            if (!isHandOver && !homes.hasMembers(user)) hideEditorState(replica, returned, home, folder);
            Durable.flushTrees(List.of(replica.root()));
            if (HomesDirectory.content(returned) == Content.EMPTY) return Optional.empty();
            homes.shareWithMembers(user, returned);
            // A group folder that has just arrived may have been moved to its final path during the transfer.
            return Optional.of(HomesDirectory.moveInto(existingHome(user), returned, folder));
        } finally {
            replica.delete(returned);
        }
    }

    /// A failure is only logged, because it must not keep the user's files from being recovered.
    private static void hideEditorState(ReplicaDirectory replica, Path returned, Path home, String folder)
            throws InterruptedException {
        try (UserProgram perl =
                replica.start(PerlScript.command("editor-state.pl", returned, home, folder), Map.of())) {
            perl.awaitSuccess("could not sort the recovered files");
        } catch (IOException failed) {
            log.warn("could not move editor state user={} cause=\"{}\"", replica.user(), failed.getMessage());
        }
    }

    /// Returns the rsync options that skip files that the user already has, either in the home or in a folder of
    /// recovered files. Carrel may recover both a former home and its replica, and the user would otherwise get the
    /// same files twice.
    private static List<String> comparedWith(Path home) throws IOException {
        // Without --checksum, different files count as equal if their size and time are the same.
        List<String> options = new ArrayList<>(List.of("--checksum", "--compare-dest=" + home));
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(home, "from * ????-??-?? ??.??*")) {
            for (Path folder : folders)
                if (options.size() <= MAX_COMPARED_FOLDERS && Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS))
                    options.add("--compare-dest=" + folder);
        }
        return options;
    }

    @Override
    public void restore(Owner user) throws IOException, InterruptedException {
        StoredCopy replica = homes.find(user, Kind.REPLICA);
        if (!replica.exists()) throw new IOException("this node has no replica of the home directory of " + user);
        if (replica.label().transfer().isEmpty()) homes.replica(user).deletePartialFiles();
        try {
            new SharedSnapshots(homes.replica(user)).mark(Instant.now());
        } catch (IOException failed) {
            // A full disk must not keep the user from the home.
            log.warn("could not mark the snapshots that share files user={} cause={}", user, failed.toString());
        }
        homes.install(user, homes.replica(user).current(), replica.label());
        homes.relabel(replica, replica.label().accountOnly());
    }

    @Override
    public boolean unshareSnapshots(Owner user) throws IOException, InterruptedException {
        return new SharedSnapshots(homes.replica(user)).unshare();
    }

    @Override
    public void prune(Owner user, boolean isObsolete, Instant now) throws IOException, InterruptedException {
        ReplicaDirectory directory = homes.replica(user);
        StoredCopy replica = homes.find(user, Kind.REPLICA);
        if (replica.label().transfer().isEmpty()) directory.deletePartialFiles();
        if (isObsolete && homes.relabel(replica, replica.label().accountOnly())) {
            Optional<Instant> replicaTime = replica.label().transfer().map(Transfer::at);
            replicaTime.ifPresent(directory::markOutdated);
            directory.retire(now, replicaTime);
        }
        directory.prune(now);
        if (Files.notExists(directory.root())) homes.relabel(replica, HomeLabel.NONE);
    }

    @Override
    public void limitSnapshots(Owner user, long maxBytes, Instant now) throws IOException, InterruptedException {
        homes.replica(user).limitSnapshots(maxBytes, now);
    }

    /// Adds the options of a transfer for which no user waits.
    private static List<String> inBackground(long bytesPerSecond, List<String> options) {
        Stream<String> limits = Stream.of("--exclude=/.cache/", "--bwlimit=" + Math.max(1, bytesPerSecond >> 10));
        return Stream.concat(limits, options.stream()).toList();
    }

    /// Receives files into `into`.
    /// @return a description of the files that the sender could not read, or an empty string if there were none
    private String receive(Owner user, Path into, List<String> options, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", RECEIVE_SCRIPT, "carrel-receive"));
        command.addAll(COMMON_OPTIONS);

        command.addAll(options);
        String errorMessage = "could not copy the home directory of " + user;
        // Returned files are compared with the home.
        Path readable = into.endsWith(ReplicaDirectory.RETURNED) ? existingHome(user) : into;
        try (UserProgram rsync = start(user, readable, command, Map.of("CARREL_INTO", into + "/"))) {
            relay(rsync, from, to);
            int status = rsync.awaitExit(errorMessage);
            return switch (status) {
                case 0, EXIT_VANISHED -> "";
                case EXIT_PARTIAL -> rsync.errorOutput().isEmpty() ? "some files" : rsync.errorOutput();
                default -> throw rsync.failure(errorMessage, status);
            };
        }
    }

    /// Relays bytes in both directions until rsync closes its output.
    private static void relay(UserProgram rsync, InputStream from, OutputStream to) throws IOException {
        Threads.startDaemon("replica-in", () -> {
            feed(rsync, from);
            // Otherwise rsync would wait for more input until its timeout.
            rsync.terminateAfter(EXIT_GRACE_PERIOD);
        });
        try (InputStream output = rsync.output();
                to) {
            output.transferTo(to);
        }
    }

    private static void feed(UserProgram rsync, InputStream from) {
        try (OutputStream input = rsync.input()) {
            byte[] bytes = new byte[64 << 10];
            for (int read = from.read(bytes); read >= 0; read = from.read(bytes)) {
                input.write(bytes, 0, read);
                input.flush();
            }
        } catch (IOException over) {
            // One end has stopped. The other end notices when its input is closed.
        }
    }
}
