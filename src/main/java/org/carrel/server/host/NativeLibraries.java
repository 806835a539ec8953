package org.carrel.server.host;

import java.io.File;
import java.io.IOException;
import java.util.stream.Stream;

/// Selects the directory into which Netty extracts its native library. The local socket and `carrel upgrade` both need
/// that library.
public final class NativeLibraries {
    /// Netty reads this system property when its first class is used.
    private static final String WORKDIR_PROPERTY = "io.netty.native.workdir";

    /// The free space that a directory needs to receive Netty's native library. The value is several times the
    /// library's size.
    private static final long MIN_FREE_BYTES = 2 << 20;

    private NativeLibraries() {}

    /// Keeps the default temporary directory unless it is full. In that case, selects another world-writable
    /// directory that allows execution.
    public static void selectDirectory() {
        if (System.getProperty(WORKDIR_PROPERTY) != null) return;
        String defaultDirectory = System.getProperty("java.io.tmpdir");
        Stream.of(defaultDirectory, "/var/tmp", "/dev/shm")
                .filter(NativeLibraries::hasSpace)
                .findFirst()
                .filter(found -> !found.equals(defaultDirectory))
                .ifPresent(found -> System.setProperty(WORKDIR_PROPERTY, found));
    }

    private static boolean hasSpace(String directory) {
        try {
            return File.createTempFile("carrel", null, new File(directory)).delete()
                    && new File(directory).getUsableSpace() > MIN_FREE_BYTES;
        } catch (IOException full) {
            return false;
        }
    }
}
