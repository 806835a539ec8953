package org.carrel.launch.admin;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.Durable;
import org.carrel.base.file.FileModes;
import org.carrel.base.file.MountPoints;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.files.RsyncReplicas;
import org.carrel.launch.root.homes.FolderStorage;
import org.carrel.launch.root.homes.HomeLabels;
import org.carrel.launch.root.homes.HomesStorage;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.processes.SessionProcesses;

/// Copies the homes in the state directory to shared storage, with their labels, uids and group folders. Carrel must be
/// stopped. Nothing is deleted or overwritten, and an interrupted copy continues when it is run again.
public final class SharedHomesCopy {
    /// Shared homes have no replicas or snapshots, so nothing would ever delete them there.
    private static final List<String> EXCLUDED = List.of(".replica.", ".arriving.", ".importing.", "lost+found");
    private static final int MAX_OUTPUT_BYTES = 1000;
    /// Copying many terabytes takes days, and an administrator watches the command.
    private static final Duration TIMEOUT = Duration.ofDays(30);

    private final Directories local;
    private final Path target;
    private final Path staging;
    /// Lists the entries that are being moved from the staging directory into the target.
    private final Path installing;

    public SharedHomesCopy(Directories directories, Path target) {
        this.local = directories.withHomes(
                Directories.below(directories.state(), directories.run()).homes());
        this.target = target;
        this.staging = target.resolve(".moving");
        this.installing = staging.resolve("installing");
    }

    public Path source() {
        return local.homes();
    }

    /// Returns whether an earlier run has finished the copy, so that at most the setting is missing.
    public boolean isDone() throws IOException {
        return new HomesStorage(local.withHomes(target)).wasLastUsed();
    }

    /// Checks everything that can be known before the copy, without changing anything.
    public void check() throws IOException, InterruptedException {
        Optional<String> problem = new HomesStorage(local).problem().or(RsyncReplicas::installationProblem);
        if (problem.isPresent()) throw new IOException(problem.get());
        Collection<String> folders = new FolderStorage(source()).problems().values();
        if (!folders.isEmpty()) throw new IOException(String.join("; ", folders) + "; run `carrel storage` first");
        Optional<Path> unmounted = MountPoints.missingFor(target, Path.of("/etc/fstab"));
        if (unmounted.isPresent()) throw new IOException(unmounted.get() + " is not mounted; mount it first");
        if (!Files.isDirectory(target)) throw new IOException(target + " is not a directory; create it first");
        if (target.toRealPath().startsWith(source().toRealPath())
                || source().toRealPath().startsWith(target.toRealPath()))
            throw new IOException(target + " overlaps with " + source() + "; choose another directory");
        requireFreeNames();
        requireNoSessions();
    }

    private void requireFreeNames() throws IOException {
        List<String> names = new ArrayList<>(names(source()));
        names.addAll(List.of(Uids.FILE, HomeLabels.DIRECTORY));
        names.removeAll(partlyInstalled());
        for (String name : names)
            if (Files.exists(target.resolve(name), LinkOption.NOFOLLOW_LINKS))
                throw new IOException(target.resolve(name) + " already exists, and Carrel does not merge home"
                        + " directories; choose an empty directory");
    }

    /// Returns the entries that an interrupted run has left in the target. Without labels, no node has used them.
    private Set<String> partlyInstalled() throws IOException {
        if (Files.notExists(installing) || Files.exists(target.resolve(HomeLabels.DIRECTORY))) return Set.of();
        Set<String> names = new HashSet<>(names(target));
        names.retainAll(Set.copyOf(Files.readAllLines(installing)));
        return names;
    }

    /// Sessions outlive Carrel, and would keep saving to the originals.
    private void requireNoSessions() throws IOException {
        Set<Integer> owners = new HashSet<>();
        for (String name : names(source()))
            owners.add((int) Files.getAttribute(source().resolve(name), "unix:uid", LinkOption.NOFOLLOW_LINKS));
        for (long pid : Proc.pids()) {
            int uid = SessionProcesses.marker(pid)
                    .map(id -> SessionDirectory.of(local, id).uid().orElse(-1))
                    .orElse(-1);
            if (owners.contains(uid) || Proc.variable(pid, "HOME").orElse("").startsWith(source() + "/"))
                throw new IOException("the process " + pid + " of a session still uses a home directory; start Carrel,"
                        + " find the sessions with `carrel sessions --all`, and stop them with `carrel stop`");
        }
    }

    /// Copies, flushes and verifies the files. From then on, this node refuses the originals.
    /// @return whether ACLs and extended attributes were copied too
    public boolean run() throws IOException, InterruptedException {
        new HomesStorage(local).accept();
        Files.createDirectories(staging, FileModes.PRIVATE_DIRECTORY);
        Path copy = staging.resolve("homes");
        for (String name : partlyInstalled()) Files.move(target.resolve(name), copy.resolve(name));
        rsync(copy, "--times", "--hard-links", "--sparse");
        boolean hasAttributes = copyAttributes(copy);
        Durable.flushTrees(List.of(staging));
        String differences = rsync(copy, "--dry-run", "--checksum", "--out-format=%n");
        if (!differences.isEmpty())
            throw new IOException(
                    "the copy of " + differences + " differs from the original, so the homes were not moved;"
                            + " delete " + staging + ", and try again");
        for (String name : List.of(Uids.FILE, Uids.FILE + Uids.EXTRA_SUFFIX, Uids.FILE + ".retired"))
            if (Files.exists(local.state().resolve(name)))
                Files.copy(local.state().resolve(name), copy.resolve(name));
        // The copy of a folder that had its own file system is an ordinary directory.
        FolderStorage folders = new FolderStorage(copy);
        for (GroupFolder folder : folders.problems().keySet()) folders.accept(folder);
        install(copy);
        new HomesStorage(local.withHomes(target)).accept();
        // The users keep their uids, and must not find the originals.
        SessionDirectory.chmod(source().toRealPath(), 0700);
        for (Path leftover : List.of(installing, copy, staging)) Files.delete(leftover);
        Durable.flushTrees(List.of(target, source()));
        return hasAttributes;
    }

    /// This is a separate pass, because NFS 4 has no POSIX ACLs, and their loss must not hide another error.
    private boolean copyAttributes(Path copy) throws InterruptedException {
        try {
            rsync(copy, "--times", "--acls", "--xattrs");
            return true;
        } catch (IOException unsupported) {
            return false;
        }
    }

    /// Moves the identity last, so that Carrel never takes a part of the homes for all of them.
    private void install(Path copy) throws IOException {
        AtomicFile.replace(installing, String.join("\n", names(copy)).getBytes(StandardCharsets.UTF_8));
        for (String name : names(copy))
            if (!name.equals(HomeLabels.DIRECTORY)) Files.move(copy.resolve(name), target.resolve(name));
        Durable.flushTrees(List.of(target));
        Durable.rename(copy.resolve(HomeLabels.DIRECTORY), target.resolve(HomeLabels.DIRECTORY));
    }

    /// @return the first line of the output
    private String rsync(Path copy, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "rsync",
                "--recursive",
                "--links",
                "--specials",
                "--perms",
                "--owner",
                "--group",
                "--numeric-ids",
                "--delete"));
        for (String prefix : EXCLUDED)
            command.addAll(
                    List.of("--exclude=/" + prefix + "*", "--exclude=/" + HomeLabels.DIRECTORY + "/" + prefix + "*"));
        command.addAll(List.of(options));
        command.addAll(List.of(source() + "/", copy + "/"));
        ChildProgram.Result rsync = ChildProgram.isolated(command)
                .mergeErrors()
                .maxOutputBytes(MAX_OUTPUT_BYTES)
                .run(TIMEOUT);
        String line = rsync.output().lines().findFirst().orElse("");
        if (rsync.status() != 0)
            throw new IOException(
                    "could not copy the home directories (" + line + "); fix the cause, and run the command again");
        return line;
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> EXCLUDED.stream().noneMatch(name::startsWith))
                    .toList();
        }
    }
}
