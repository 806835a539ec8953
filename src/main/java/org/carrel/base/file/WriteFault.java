package org.carrel.base.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Handles write failures on a disk that is full, out of inodes or read-only. Carrel keeps running with the data that
/// it can read.
public final class WriteFault {
    private WriteFault() {}

    /// Returns whether the disk caused the failure. The JDK reports permission and path errors with specific
    /// subclasses, so a plain `IOException` or `FileSystemException` counts as a disk fault.
    public static boolean isDiskFault(IOException failed) {
        return failed.getClass() == FileSystemException.class || failed.getClass() == IOException.class;
    }

    /// Returns the reason without the file's path, for users who do not need to know the path.
    public static String reason(IOException failed) {
        return failed instanceof FileSystemException disk && disk.getReason() != null
                ? String.valueOf(disk.getReason())
                : String.valueOf(failed.getMessage());
    }

    /// Returns the path and the reason. The JDK's message for a denied access is only the path.
    public static String describe(IOException failed) {
        return switch (failed) {
            case AccessDeniedException denied -> denied.getFile() + ": permission denied";
            case NoSuchFileException missing -> missing.getFile() + ": no such file or directory";
            case NotDirectoryException file -> file.getFile() + ": not a directory";
            case FileAlreadyExistsException existing -> existing.getFile() + ": already exists";
            default -> String.valueOf(failed.getMessage());
        };
    }

    /// Creates the exception that tells a user that a change could not be saved.
    /// @param what the start of the message, which says what failed
    public static UncheckedIOException toUserError(String what, IOException disk) {
        return new UncheckedIOException(
                what + " (" + reason(disk) + "); try again after an administrator has freed up disk space", disk);
    }

    /// Sets the permissions only if they differ, because a read-only disk rejects even a change that has no effect.
    /// @param mode the permissions, such as `rwx------`
    public static void ensurePermissions(Path path, String mode) throws IOException {
        Set<PosixFilePermission> wanted = PosixFilePermissions.fromString(mode);
        if (!Files.getPosixFilePermissions(path, LinkOption.NOFOLLOW_LINKS).equals(wanted))
            Files.setPosixFilePermissions(path, wanted);
    }
}
