package org.carrel.launch.root.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.file.FileModes;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.file.WriteFault;
import org.carrel.launch.root.accounts.Setpriv;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;

/// Tries, as root, what Carrel needs from the storage of the homes. An NFS client cannot read the server's options, and
/// two of Debian's defaults break Carrel. Sources: exports(5) and rpc.mountd(8).
public final class StorageTrial {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    /// A uid and a gid that the server does not know, like those of sessions and group folders.
    private static final int UID = Uids.LAST;
    private static final int GID = 89_999;

    static final AlertType ROOT_REFUSED = AlertType.error(
                    "files.root-refused",
                    "root cannot create home directories in {directory}: {cause}",
                    "on an NFS server, replace the default `root_squash` with `no_root_squash` in /etc/exports,"
                            + " and run `exportfs -r`")
            .per("directory");
    private static final AlertType LOCK_REFUSED = AlertType.error(
                    "files.lock-refused",
                    "files in {directory} cannot be locked: {cause}",
                    "use NFS 4, or start `rpc.statd` on the server and on this node")
            .per("directory");
    private static final AlertType GROUPS_IGNORED = AlertType.error(
                    "files.groups-ignored",
                    "writable group folders cannot work, because the file server of {directory} ignores the groups of sessions",
                    "on an NFS server, set `manage-gids=n` in /etc/nfs.conf, export with `sec=sys`, and restart the server")
            .per("directory");

    private StorageTrial() {}

    /// The first step that failed.
    public record Failure(Path directory, AlertType type, String cause) {
        Alert alert() {
            return type.with("directory", directory, "cause", cause);
        }

        public boolean affectsOnlyGroupFolders() {
            return type.equals(GROUPS_IGNORED);
        }

        public String message() {
            return alert().what() + "; " + alert().next();
        }
    }

    /// Runs the trial with a timeout. A directory that does not exist yet passes.
    /// @throws IOException if the trial has no result, for example because the disk is full or hangs
    public static Optional<Failure> run(Path directory) throws IOException, InterruptedException {
        return new FileTimeouts().run(directory, TIMEOUT, () -> runBlocking(directory));
    }

    static Optional<Failure> runBlocking(Path directory) throws IOException {
        if (Files.notExists(directory)) return Optional.empty();
        Directories.requireOnlyRootWrites(directory);
        Path scratch;
        try {
            scratch = Files.createTempDirectory(directory, ".trial.");
        } catch (AccessDeniedException squashed) {
            return Optional.of(new Failure(directory, ROOT_REFUSED, "permission denied"));
        }
        Path file = scratch.resolve("file");
        try {
            SessionDirectory.chmod(scratch, 0711);
            return tryFile(directory, Files.createFile(file, FileModes.PRIVATE_FILE));
        } finally {
            Files.deleteIfExists(file);
            Files.delete(scratch);
        }
    }

    private static Optional<Failure> tryFile(Path directory, Path file) throws IOException {
        try {
            new SessionDirectory.FileOwner(0, GID).chown(file);
            SessionDirectory.chmod(file, 0660);
        } catch (IOException refused) {
            return Optional.of(new Failure(directory, ROOT_REFUSED, WriteFault.reason(refused)));
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.lock().release();
        } catch (IOException refused) {
            return Optional.of(new Failure(directory, LOCK_REFUSED, WriteFault.reason(refused)));
        }
        // Root enters the directory, because its parents may still be closed to users.
        List<String> command = new ArrayList<>(List.of("/usr/bin/env", "--chdir=" + file.getParent()));
        command.addAll(Setpriv.dropTo(UID, UID, "--groups=" + GID));
        command.addAll(List.of("/bin/sh", "-c", ": >>" + file.getFileName()));
        int status = ChildProgram.isolated(command)
                .named("writing to " + directory)
                .runAsIo(TIMEOUT)
                .status();
        return status == 0
                ? Optional.empty()
                : Optional.of(new Failure(directory, GROUPS_IGNORED, "permission denied"));
    }
}
