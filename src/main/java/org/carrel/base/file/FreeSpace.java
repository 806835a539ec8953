package org.carrel.base.file;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The free space of a disk, and the part of it that is reserved for users to save their work (docs/adr/0140).
public record FreeSpace(long freeBytes, long reserveBytes) {
    private static final long MIN_SHARE_BYTES = 512L << 20;
    private static final long MAX_SHARE_BYTES = 5L << 30;

    /// Reads the disk of a directory. A missing directory has no reserve. Blocks if a file server hangs.
    /// @param startBytes the free space that a session needs to start
    public static FreeSpace of(Path directory, long startBytes) {
        File file = directory.toFile();
        return new FreeSpace(file.getUsableSpace(), reserveOf(file.getTotalSpace(), startBytes));
    }

    /// @throws IOException if one of the directories is missing
    public static boolean isSameDisk(Path one, Path other) throws IOException {
        return Files.getAttribute(one, "unix:dev").equals(Files.getAttribute(other, "unix:dev"));
    }

    static long reserveOf(long totalBytes, long startBytes) {
        if (startBytes == 0) return 0;
        return Math.min(totalBytes / 4, Math.clamp(totalBytes / 10, MIN_SHARE_BYTES, MAX_SHARE_BYTES) + startBytes);
    }

    public boolean isLow() {
        return freeBytes < reserveBytes;
    }

    /// Returns how much can be written before the reserve is reached.
    public long spareBytes() {
        return Math.max(0, freeBytes - reserveBytes);
    }
}
