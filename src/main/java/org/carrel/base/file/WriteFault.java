package org.carrel.base.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Disks that take nothing just now: full, without a free inode, or read-only. What runs goes on with what can be read.
public final class WriteFault {
    private WriteFault() {}

    /// Whether it is the disk, not the rights or the path. The JDK has a class for each of these, and none for a disk.
    public static boolean isOfDisk(IOException failed) {
        return failed.getClass() == FileSystemException.class || failed.getClass() == IOException.class;
    }

    /// without the path, for people who needn't know it
    public static String reason(IOException failed) {
        return failed instanceof FileSystemException disk && disk.getReason() != null
                ? String.valueOf(disk.getReason())
                : String.valueOf(failed.getMessage());
    }

    /// For whoever asked for the change.
    /// @param what hasn't happened, as the beginning of a sentence
    public static UncheckedIOException unwritten(String what, IOException disk) {
        return new UncheckedIOException(
                what + " (" + reason(disk) + "); try again after an administrator has freed up disk space", disk);
    }

    /// Touches nothing that is right already: a read-only disk refuses that too.
    /// @param mode as `rwx------`
    public static void permit(Path path, String mode) throws IOException {
        Set<PosixFilePermission> wanted = PosixFilePermissions.fromString(mode);
        if (!Files.getPosixFilePermissions(path, LinkOption.NOFOLLOW_LINKS).equals(wanted))
            Files.setPosixFilePermissions(path, wanted);
    }
}
