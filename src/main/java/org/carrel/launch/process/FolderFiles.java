package org.carrel.launch.process;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.carrel.base.file.Durable;
import org.carrel.launch.process.SessionDirectory.FileOwner;

/// Works on the files of a writable group folder, which belong to many uids and can have any mode (docs/adr/0069).
final class FolderFiles {
    /// The modes of files in a copy, for chmod(1). Uids differ between nodes, so a copy cannot keep the owners, and an
    /// author can reach a file only through the group.
    static final String MODES = "ug+rwX,o=,a-st";
    /// The same modes for rsync(1), together with the setgid bit that `share` gives to directories.
    static final String RSYNC_MODES = "ug+rwX,o-rwxt,ug-s,Dg+s";

    private static final String SET_MODES =
            "chmod -R " + MODES + " \"$1\" && cd \"$1\" && exec find . -type d -execdir chmod g+s {} +";
    /// Source: Linux's `capability.h`.
    private static final int CAP_SYS_CHROOT = 18;

    private FolderFiles() {}

    /// Opens a copy to the folder's members. The group changes last, so no member can interfere with the other steps.
    /// @param owner the uid and gid of the folder's copies
    static void share(Path copy, FileOwner owner, int gid) throws IOException {
        String path = copy.toString();
        run(OptionalInt.empty(), List.of("chown", "-RhP", owner.uid() + ":" + owner.gid(), path));
        run(OptionalInt.of(owner.uid()), List.of("/bin/sh", "-c", SET_MODES, "carrel-share", path));
        Files.walkFileTree(copy, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                DefaultAcl.shareWithGroup(directory);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException pathTooLong) {
                return FileVisitResult.CONTINUE;
            }
        });
        run(OptionalInt.empty(), List.of("chgrp", "-RhP", Integer.toString(gid), path));
        Durable.flushTrees(List.of(copy));
    }

    /// Returns the disk space that the files use. `du` follows no links and opens no files.
    static long measure(Path directory) throws IOException {
        List<String> command = List.of("du", "--summarize", "--one-file-system", "--block-size=1", directory + "/");
        try (UserProgram du = UserProgram.start(OptionalInt.empty(), command, Map.of())) {
            // The exit status is ignored, because files may vanish while members work.
            String total = new String(du.output().readAllBytes(), StandardCharsets.UTF_8).split("\t", 2)[0];
            if (total.isEmpty()) throw new IOException("could not measure " + directory + ": " + du.errorOutput());
            return Long.parseLong(total);
        }
    }

    /// Returns whether this process may confine a program to a directory. A container may forbid that.
    static boolean canChroot() throws IOException {
        String field = "CapEff:";
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith(field))
                .anyMatch(line -> new BigInteger(line.substring(field.length()).strip(), 16).testBit(CAP_SYS_CHROOT));
    }

    /// Starts a program with the rights of a member who owns the folder's copies.
    static UserProgram startAsMember(
            Path folder, FileOwner owner, List<String> program, Map<String, String> environment) throws IOException {
        List<String> command = new ArrayList<>(Spawn.dropTo(owner.uid(), owner.gid(), "--groups=" + gidOf(folder)));
        command.addAll(program);
        return UserProgram.start(OptionalInt.empty(), command, environment);
    }

    static int gidOf(Path folder) throws IOException {
        int gid = (int) Files.getAttribute(folder, "unix:gid");
        if (gid == 0) throw new IOException(folder + " does not have its group yet");
        return gid;
    }

    private static void run(OptionalInt uid, List<String> command) throws IOException {
        try (UserProgram program = UserProgram.start(uid, command, Map.of())) {
            // A large folder takes longer than `awaitSuccess` waits.
            program.output().transferTo(OutputStream.nullOutputStream());
            program.awaitSuccess("could not give the files of a group folder to its members");
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + command.getFirst());
        }
    }
}
