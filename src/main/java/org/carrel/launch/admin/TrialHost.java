package org.carrel.launch.admin;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.domain.user.UserId;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.LocalProcessControl;
import org.carrel.launch.root.accounts.SystemAccounts;
import org.carrel.launch.root.accounts.UidCleanup;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A temporary state directory and uid, with which `carrel check` runs sessions beside a server (ADR 126).
///
/// The directory is named after the uid, so creating it claims both. A file in it is named after the claiming
/// process. If that process is killed, the next check therefore finds and removes what is left.
public final class TrialHost implements AutoCloseable {
    public static final UserId USER = new UserId("carrel-check");

    private static final Logger log = LoggerFactory.getLogger(TrialHost.class);

    /// `TMPDIR` may be private, or too long for sockets.
    private static final Path PARENT = Path.of("/tmp");

    /// Names the pid namespace, because a pid from another namespace says nothing here.
    private static final String CLAIM_PREFIX = "claim"
            + Proc.link(ProcessHandle.current().pid(), "ns/pid").orElse("").replaceAll("\\D", "") + "-";

    private final FileOwner self = FileOwner.self();
    private final OptionalInt uid;
    private final Path directory;
    private final Path claim;
    private final Directories directories;

    private TrialHost(int trialUid, Directories node) throws IOException {
        uid = self.uid() == 0 ? OptionalInt.of(trialUid) : OptionalInt.empty();
        directory = PARENT.resolve("carrel-" + self.uid() + "-" + trialUid);
        claim = directory.resolve(claimOf(ProcessHandle.current().pid()));
        directories = Directories.below(directory, directory.resolve("r")).withEngine(node.engine());
    }

    /// @param node the real directories, which are only read
    public static TrialHost open(Directories node) throws IOException {
        Set<Integer> assigned = FileOwner.self().uid() == 0 ? Uids.assignedLocally(node.state()) : Set.of();
        List<TrialHost> hosts = new ArrayList<>();
        // `StorageTrial` uses the last uid.
        for (int uid = Uids.FIRST_FOR_TRIALS; uid < Uids.LAST; uid++)
            if (!assigned.contains(uid)) hosts.add(new TrialHost(uid, node));
        for (TrialHost host : hosts) host.removeIfAbandoned();
        // A check with a private /tmp does not see the other claims.
        Collections.shuffle(hosts);
        for (TrialHost host : hosts) if (host.tryClaim()) return host;
        throw new IOException("all uids for trials are in use; wait until other checks have finished");
    }

    public Path directory() {
        return directory;
    }

    public Directories directories() {
        return directories;
    }

    /// Returns the uid of all sessions, or empty if they run with this process's uid.
    OptionalInt uid() {
        return uid;
    }

    public LocalProcessControl openControl() throws IOException {
        Cgroups cgroups = Cgroups.transientOnly();
        if (uid.isEmpty()) return LocalProcessControl.ofOneUid(directories, cgroups);
        return LocalProcessControl.ofRoot(
                directories, self, Uids.forTrial(directory.resolve(Uids.FILE), uid.getAsInt()), cgroups);
    }

    private boolean tryClaim() throws IOException {
        if (uid.isPresent() && SystemAccounts.of(uid.getAsInt()).isPresent() || uidHasProcesses()) return false;
        try {
            Files.createDirectory(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } catch (FileAlreadyExistsException taken) {
            return false;
        }
        try {
            // The content makes a full disk fail here, where it is not mistaken for a broken launch.
            Files.writeString(claim, "This directory belongs to `carrel check`.\n");
            Directories.create(directory, uid.isPresent());
            return true;
        } catch (IOException failed) {
            deleteDirectory();
            throw failed;
        }
    }

    private void removeIfAbandoned() throws IOException {
        try {
            if (!Files.isDirectory(directory, NOFOLLOW_LINKS)
                    || (int) Files.getAttribute(directory, "unix:uid", NOFOLLOW_LINKS) != self.uid()) return;
            Optional<Path> abandoned =
                    list(directory).stream().filter(TrialHost::isAbandonedClaim).findAny();
            if (abandoned.isEmpty()) return;
            Files.move(abandoned.get(), claim, StandardCopyOption.ATOMIC_MOVE);
            close();
        } catch (NoSuchFileException gone) {
            // Another check was faster.
        }
    }

    private static String claimOf(long pid) {
        return CLAIM_PREFIX + pid + "-" + Proc.stat(pid).map(ProcStat::start).orElse(0L);
    }

    private static boolean isAbandonedClaim(Path file) {
        String name = file.getFileName().toString();
        return name.matches(CLAIM_PREFIX + "\\d+-\\d+") && !name.equals(claimOf(Long.parseLong(name.split("-", 3)[1])));
    }

    private boolean uidHasProcesses() throws IOException {
        if (uid.isPresent())
            for (long pid : Proc.pids())
                if (Proc.uid(pid).equals(uid)
                        && Proc.stat(pid).filter(it -> !it.isDead()).isPresent()) return true;
        return false;
    }

    /// Kills the sessions and deletes their files. After a failure, the next check tries again.
    @Override
    public void close() {
        try {
            if (uid.isPresent()) releaseUid();
            else
                try (LocalProcessControl control = openControl()) {
                    for (SessionLeader session : control.scan()) control.clean(session);
                }
            deleteDirectory();
        } catch (IOException failed) {
            log.warn("could not remove the trial's directory path={} cause={}", directory, failed.toString());
        }
    }

    /// Root may delete the uid's files only when no process can replace one of them with a link.
    private void releaseUid() throws IOException {
        try {
            UidCleanup.remove(uid.getAsInt());
        } catch (IOException failed) {
            // The cleanup needs programs whose absence the trial has just reported.
            if (uidHasProcesses()) throw failed;
        }
    }

    private void deleteDirectory() throws IOException {
        Object device = Files.getAttribute(directory, "unix:dev");
        for (Path child : list(directory)) if (!child.equals(claim)) delete(child, device);
        Files.deleteIfExists(claim);
        Files.delete(directory);
    }

    /// Needs no other program, which could be missing or receive Ctrl-C. Does not enter what an app has mounted.
    private static void delete(Path path, Object device) throws IOException {
        if (Files.isDirectory(path, NOFOLLOW_LINKS)
                && Files.getAttribute(path, "unix:dev").equals(device)) {
            SessionDirectory.chmod(path, 0700);
            for (Path child : list(path)) delete(child, device);
        }
        Files.deleteIfExists(path);
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.toList();
        }
    }
}
