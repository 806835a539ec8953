package org.carrel.cluster.trust;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import org.carrel.base.file.FileModes;

/// Creates and checks directories (mode 0700) and files (mode 0600) that only the user running Carrel can access.
final class SecretFiles {
    /// This limit is far above the size of any key file.
    private static final long MAX_BYTES = 64 * 1024;

    private SecretFiles() {}

    static void makeDirectory(Path directory) throws IOException {
        Path above = directory.toAbsolutePath().getParent();
        if (above != null) Files.createDirectories(above);
        Files.createDirectory(directory, FileModes.PRIVATE_DIRECTORY);
    }

    /// @throws IOException if the file is missing, too large or accessible to other users; the message says what to
    ///     do
    static byte[] read(Path file) throws IOException {
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) throw new IOException("file not found: " + file);
        requirePrivate(file, "600");
        if (Files.size(file) > MAX_BYTES)
            throw new IOException(file + " is too large for a key file (" + Files.size(file) + " bytes)");
        return Files.readAllBytes(file);
    }

    /// @param mode the chmod arguments to suggest in the error message
    /// @throws IOException if another user owns the path or has access to it
    static void requirePrivate(Path path, String mode) throws IOException {
        PosixFileAttributes found = Files.readAttributes(path, PosixFileAttributes.class);
        int me = (int) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        int owner = (int) Files.getAttribute(path, "unix:uid");
        if (owner != me)
            throw new IOException(path + " is owned by " + found.owner().getName() + ", but Carrel runs as "
                    + System.getProperty("user.name") + "; run: chown -R " + System.getProperty("user.name") + " "
                    + path);
        boolean ownerOnly =
                found.permissions().stream().allMatch(right -> right.name().startsWith("OWNER_"));
        if (!ownerOnly)
            throw new IOException(path + " is accessible to other users ("
                    + PosixFilePermissions.toString(found.permissions()) + "); run: chmod " + mode + " " + path
                    + ". If the key may have been exposed, create a new key for all nodes with `carrel init`");
    }
}
