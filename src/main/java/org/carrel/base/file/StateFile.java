package org.carrel.base.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/// Reads a file that holds a secret of ours.
public final class StateFile {
    private static final Set<PosixFilePermission> OURS_ALONE =
            EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private StateFile() {}

    /// @throws IOException also when others than the owner may read it: then it is no secret any more
    public static byte[] read(Path file) throws IOException {
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
        if (!OURS_ALONE.containsAll(mode))
            throw new IOException(file + " is readable by other users (" + PosixFilePermissions.toString(mode)
                    + "); run `chmod 600` on the file. If its contents may"
                    + " have been exposed, delete the file instead");
        return Files.readAllBytes(file);
    }
}
