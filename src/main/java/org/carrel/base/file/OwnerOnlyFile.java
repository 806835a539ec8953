package org.carrel.base.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/// Reads a file that contains a secret, after checking its permissions.
public final class OwnerOnlyFile {
    private static final Set<PosixFilePermission> OWNER_ONLY =
            EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private OwnerOnlyFile() {}

    /// @throws IOException if the file cannot be read, or is accessible to users other than its owner
    public static byte[] read(Path file) throws IOException {
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
        if (!OWNER_ONLY.containsAll(mode))
            throw new IOException(file + " is readable by other users (" + PosixFilePermissions.toString(mode)
                    + "); run `chmod 600` on the file. If its contents may"
                    + " have been exposed, delete the file instead");
        return Files.readAllBytes(file);
    }
}
