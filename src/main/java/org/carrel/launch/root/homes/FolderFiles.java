package org.carrel.launch.root.homes;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.Durable;
import org.carrel.domain.home.StoredCopy;
import org.carrel.launch.root.accounts.Setpriv;
import org.carrel.launch.root.accounts.UserProgram;
import org.carrel.launch.root.host.AccessAcls;
import org.carrel.launch.root.host.DefaultAcl;
import org.carrel.launch.root.host.PerlScript;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;

/// Works on the files of a writable group folder, which belong to many uids and can have any mode (docs/adr/0069).
public final class FolderFiles {
    /// Enough to visit millions of files on a file server.
    private static final Duration TIMEOUT = Duration.ofHours(12);

    /// The modes of files in a copy, for chmod(1). The folder's own uid owns them and must be able to read them.
    /// The group never gains a right.
    private static final String MODES = "u+rX,o-rwx,ug-s";

    private static final String SET_MODES = "chmod -R " + MODES
            + " \"$1\" && chmod 770 \"$1\" && cd \"$1\" && exec find . -type d -execdir chmod g+s {} +";
    /// A test for find(1): the owner has a right that the group lacks.
    private static final String RESTRICTED = "( ! -perm -040 -o -perm -200 ! -perm -020 -o -type d ! -perm -010 )";
    /// A test for find(1): the group has a right that other users lack.
    private static final String GROUP_ONLY =
            "( -perm -040 ! -perm -004 -o -perm -020 ! -perm -002 -o -perm -010 ! -perm -001 )";
    /// A search fails if a member deletes a directory at the wrong moment.
    private static final int MAX_SEARCHES = 3;
    /// Source: Linux's `capability.h`.
    private static final int CAP_SYS_CHROOT = 18;

    private FolderFiles() {}

    /// Prepares a folder for a copy, and returns the modes of the copy's files, for chmod(1). A copy has no ACLs,
    /// and tar and rsync apply one rule to all files. If an ACL keeps members out, the whole copy is closed.
    public static String prepareCopy(Path folder) throws IOException {
        closeOtherGroups(folder);
        return AccessAcls.anyRestricts(folder) ? MODES + ",g-rwx" : MODES;
    }

    /// In a copy, every file will have the folder's group. The members would inherit the
    /// rights of any other group, such as the private group of a file that was moved from a home.
    static void closeOtherGroups(Path folder) throws IOException {
        if (HomesDirectory.content(folder) != StoredCopy.Content.FILES) return;
        // A copy that is not in use yet belongs to the folder's own uid, and has only one group.
        if ((int) Files.getAttribute(folder, "unix:uid") != 0) return;
        String gid = Integer.toString(gidOf(folder));
        List<String> command = find(folder, "! -gid " + gid + " " + GROUP_ONLY + " -execdir");
        command.addAll(PerlScript.command("close-group.pl", gid, "{}", "+"));
        for (int attempt = 1; ; attempt++)
            try {
                run(OptionalInt.empty(), command);
                return;
            } catch (IOException failed) {
                if (attempt == MAX_SEARCHES || failed instanceof InterruptedIOException) throw failed;
            }
    }

    private static List<String> find(Path directory, String expression) {
        List<String> command = new ArrayList<>(List.of("find", directory + "/", "-ignore_readdir_race"));
        command.addAll(List.of(expression.split(" ", -1)));
        return command;
    }

    /// Gives a copy the folder's group. The group changes last, so no member can interfere with the other steps.
    /// @param owner the uid and gid of the folder's copies
    /// @param notice the file that receives the uid if an author has lost a right by no longer being the owner
    static void share(Path copy, FileOwner owner, int gid, Path notice) throws IOException {
        String path = copy.toString();
        run(OptionalInt.empty(), List.of("chown", "-RhP", owner.uid() + ":" + owner.gid(), path));
        run(OptionalInt.of(owner.uid()), List.of("/bin/sh", "-c", SET_MODES, "carrel-share", path));
        if (run(OptionalInt.empty(), find(copy, RESTRICTED + " -print -quit")))
            AtomicFile.replace(notice, (owner.uid() + "\n").getBytes(StandardCharsets.US_ASCII));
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
    public static long measure(Path directory) throws IOException {
        List<String> command = List.of("du", "--summarize", "--one-file-system", "--block-size=1", directory + "/");
        ChildProgram.Result du =
                UserProgram.describe(OptionalInt.empty(), command).runAsIo(TIMEOUT);
        // The exit status is ignored, because files may vanish while members work.
        String total = du.output().split("\t", 2)[0];
        if (total.isEmpty()) throw du.failure("could not measure " + directory);
        return Long.parseLong(total);
    }

    /// Returns whether this process may confine a program to a directory. A container may forbid that.
    public static boolean canChroot() throws IOException {
        String field = "CapEff:";
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith(field))
                .anyMatch(line -> new BigInteger(line.substring(field.length()).strip(), 16).testBit(CAP_SYS_CHROOT));
    }

    /// Starts a program with the rights of a member who owns the folder's copies.
    public static UserProgram startAsMember(
            Path folder, FileOwner owner, List<String> program, Map<String, String> environment) throws IOException {
        List<String> command = new ArrayList<>(asMember(folder, owner));
        command.addAll(program);
        return UserProgram.start(OptionalInt.empty(), command, environment);
    }

    /// Returns the start of a command that drops root's rights for those of such a member.
    public static List<String> asMember(Path folder, FileOwner owner) throws IOException {
        return Setpriv.dropTo(owner.uid(), owner.gid(), "--groups=" + gidOf(folder));
    }

    public static int gidOf(Path folder) throws IOException {
        int gid = (int) Files.getAttribute(folder, "unix:gid");
        if (gid == 0) throw new IOException(folder + " does not have its group yet");
        return gid;
    }

    /// @return whether the program printed anything
    private static boolean run(OptionalInt uid, List<String> command) throws IOException {
        return !UserProgram.describe(uid, command)
                .runAsIo(TIMEOUT)
                .requireSuccess("could not set the permissions in a group folder")
                .output()
                .isEmpty();
    }
}
