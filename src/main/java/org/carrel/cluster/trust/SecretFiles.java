package org.carrel.cluster.trust;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Directories of mode 0700 and files of mode 0600 that belong to whoever runs this program, and to nobody else.
final class SecretFiles {
    /// far more than any of ours
    private static final long MOST_BYTES = 64 * 1024;

    private static final FileAttribute<Set<PosixFilePermission>> DIRECTORY_MODE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private SecretFiles() {}

    static void makeDirectory(Path directory) throws IOException {
        Path above = directory.toAbsolutePath().getParent();
        if (above != null) Files.createDirectories(above);
        Files.createDirectory(directory, DIRECTORY_MODE);
    }

    /// @throws IOException when it is missing, too long, or not secret; the message says what to do
    static byte[] read(Path file) throws IOException {
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) throw new IOException("file not found: " + file);
        checkOurs(file, "600");
        if (Files.size(file) > MOST_BYTES)
            throw new IOException(file + " is too large for a key file (" + Files.size(file) + " bytes)");
        return Files.readAllBytes(file);
    }

    /// @param mode what it should be, in the words of chmod
    /// @throws IOException when others may read or write it, or it belongs to somebody else
    static void checkOurs(Path path, String mode) throws IOException {
        PosixFileAttributes found = Files.readAttributes(path, PosixFileAttributes.class);
        int me = (int) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        int owner = (int) Files.getAttribute(path, "unix:uid");
        if (owner != me)
            throw new IOException(path + " is owned by " + found.owner().getName() + ", but Carrel runs as "
                    + System.getProperty("user.name") + "; run: chown -R " + System.getProperty("user.name") + " "
                    + path);
        boolean alone =
                found.permissions().stream().allMatch(right -> right.name().startsWith("OWNER_"));
        if (!alone)
            throw new IOException(path + " is accessible to other users ("
                    + PosixFilePermissions.toString(found.permissions()) + "); run: chmod " + mode + " " + path
                    + ". If the key may have been exposed, create a new key for all nodes with `carrel init`");
    }
}
