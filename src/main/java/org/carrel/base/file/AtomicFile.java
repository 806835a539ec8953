package org.carrel.base.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/// Replaces a small file as a whole: readers and crashes see the old one or the new one, never a part. Several may
/// write the same file at once, and the last one stands.
public final class AtomicFile {
    /// ends the name of what is still being written; a crash may leave such a file behind
    public static final String UNFINISHED = ".new";

    private AtomicFile() {}

    /// For nobody else to read. Returns when it would survive a power cut.
    public static void replace(Path file, byte[] content) throws IOException {
        replace(file, content, "rw-------");
    }

    /// @param mode as `rw-r--r--`, whatever the umask is
    public static void replace(Path file, byte[] content, String mode) throws IOException {
        put(file, content, mode);
        sync(parent(file));
    }

    /// Two copies in one directory, one after the other: at any moment one of them is whole.
    public static void replace(Path file, Path copy, byte[] content) throws IOException {
        put(file, content, "rw-------");
        replace(copy, content);
    }

    /// Returns when a power cut wouldn't undo which files a directory holds.
    public static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        }
    }

    private static void put(Path file, byte[] content, String mode) throws IOException {
        // made for its owner alone, so that nobody reads a secret before it has its mode
        Path fresh = Files.createTempFile(parent(file), "." + file.getFileName() + ".", UNFINISHED);
        try {
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString(mode));
            try (FileChannel channel = FileChannel.open(fresh, StandardOpenOption.WRITE)) {
                ByteBuffer rest = ByteBuffer.wrap(content);
                while (rest.hasRemaining()) channel.write(rest);
                channel.force(true);
            }
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    private static Path parent(Path file) {
        return file.toAbsolutePath().resolveSibling("");
    }
}
