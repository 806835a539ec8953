package org.carrel.base.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/// Replaces a small file atomically. Readers see either the old or the new content, even after a crash. If there are
/// concurrent writers, the last one wins.
public final class AtomicFile {
    /// The suffix of temporary files. A crash may leave such a file behind.
    public static final String TEMP_SUFFIX = ".new";

    private AtomicFile() {}

    /// Replaces the file and makes it readable only by its owner. The content is durable when this method returns.
    public static void replace(Path file, byte[] content) throws IOException {
        replace(file, content, "rw-------");
    }

    /// @param mode the permissions, such as `rw-r--r--`; the umask does not apply
    public static void replace(Path file, byte[] content, String mode) throws IOException {
        writeAndRename(file, content, mode);
        sync(parent(file));
    }

    /// Writes two copies in the same directory, one after the other, so that at least one is intact at all times.
    public static void replace(Path file, Path copy, byte[] content) throws IOException {
        writeAndRename(file, content, "rw-------");
        replace(copy, content);
    }

    /// Flushes a file's content or a directory's entries to disk, so that they survive a power failure.
    public static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    private static void writeAndRename(Path file, byte[] content, String mode) throws IOException {
        // The temporary file starts with owner-only permissions, so other users can never read a secret from it.
        Path temporary = Files.createTempFile(parent(file), "." + file.getFileName() + ".", TEMP_SUFFIX);
        try {
            Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString(mode));
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                ByteBuffer rest = ByteBuffer.wrap(content);
                while (rest.hasRemaining()) channel.write(rest);
                channel.force(true);
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static Path parent(Path file) {
        return file.toAbsolutePath().resolveSibling("");
    }
}
