package org.carrel.launch.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.base.file.Durable;
import org.carrel.base.file.FileModes;
import org.carrel.base.file.MountPoints;

/// Copies the homes in the state directory to shared storage, with their labels, uids and group folders. Carrel must be
/// stopped. Nothing is deleted or overwritten, and an interrupted copy continues when it is run again.
public final class SharedHomesCopy {
    /// Shared homes have no replicas or snapshots, so nothing would ever delete them there.
    private static final List<String> EXCLUDED = List.of(".replica.", ".arriving.", "lost+found");
    private static final int MAX_OUTPUT_BYTES = 1000;

    private final Directories local;
    private final Path target;

    public SharedHomesCopy(Directories directories, Path target) {
        this.local = directories.withHomes(
                Directories.below(directories.state(), directories.run()).homes());
        this.target = target;
    }

    public Path source() {
        return local.homes();
    }

    /// Checks everything that can be known before the copy, without changing anything.
    public void check() throws IOException, InterruptedException {
        Optional<String> problem = new HomesStorage(local).problem().or(RsyncReplicas::installationProblem);
        if (problem.isPresent()) throw new IOException(problem.get());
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
        for (String name : names)
            if (Files.exists(target.resolve(name), LinkOption.NOFOLLOW_LINKS))
                throw new IOException(target.resolve(name) + " already exists, and Carrel does not merge home"
                        + " directories; choose an empty directory");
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
        Path staging = Files.createDirectories(target.resolve(".moving"), FileModes.PRIVATE_DIRECTORY);
        Path copy = staging.resolve("homes");
        rsync(copy, "--times", "--hard-links", "--sparse");
        boolean hasAttributes = copyAttributes(copy);
        Durable.flushTrees(List.of(staging));
        String differences = rsync(copy, "--dry-run", "--checksum", "--out-format=%n");
        if (!differences.isEmpty())
            throw new IOException(
                    "the copy of " + differences + " differs from the original, so the homes were not moved;"
                            + " delete " + staging + ", and try again");
        for (String name : List.of(Uids.FILE, Uids.FILE + ".retired"))
            if (Files.exists(local.state().resolve(name)))
                Files.copy(local.state().resolve(name), copy.resolve(name));
        install(copy);
        Files.delete(copy);
        Files.delete(staging);
        Durable.flushTrees(List.of(target));
        new HomesStorage(local.withHomes(target)).accept();
        // A later user with the same name gets the same uid, and must not find the originals.
        SessionDirectory.chmod(source().toRealPath(), 0700);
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
        Process rsync =
                SystemCommands.builder(command).redirectErrorStream(true).start();
        try (InputStream output = rsync.getInputStream()) {
            String line = new String(output.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8)
                    .lines()
                    .findFirst()
                    .orElse("");
            output.transferTo(OutputStream.nullOutputStream());
            if (rsync.waitFor() != 0)
                throw new IOException("could not copy the home directories (" + line + "); fix the cause, and run the"
                        + " command again");
            return line;
        } finally {
            rsync.destroy();
        }
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> EXCLUDED.stream().noneMatch(name::startsWith))
                    .toList();
        }
    }
}
