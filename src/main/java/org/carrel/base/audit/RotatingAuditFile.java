package org.carrel.base.audit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.FileModes;
import org.jspecify.annotations.Nullable;

/// Appends to `audit.jsonl` and rotates it. Nine older files are kept, of which `audit.jsonl.1` is the newest, for a
/// total of at most 100 MiB. Only the owner can read the files. This class is not thread-safe.
final class RotatingAuditFile implements AutoCloseable {
    static final String NAME = "audit.jsonl";
    static final long MAX_BYTES = 10L << 20;
    static final int MAX_ROTATED_FILES = 9;

    private final Path directory;
    private final Path file;
    private final long maxBytes;
    private @Nullable FileChannel channel;
    private long length;

    private RotatingAuditFile(Path directory, long maxBytes) {
        this.directory = directory;
        this.file = directory.resolve(NAME);
        this.maxBytes = maxBytes;
    }

    /// @param maxBytes the file size in bytes at which the log is rotated
    static RotatingAuditFile open(Path directory, long maxBytes) throws IOException {
        if (!Files.isDirectory(directory)) Files.createDirectories(directory, FileModes.PRIVATE_DIRECTORY);
        RotatingAuditFile audit = new RotatingAuditFile(directory, maxBytes);
        try {
            audit.ensureOpen();
        } catch (AccessDeniedException denied) {
            throw denied;
        } catch (IOException full) {
            // The first write tries again, and entries that cannot be written are counted.
            audit.closeQuietly();
        }
        return audit;
    }

    /// Appends a line completely or not at all. A partial write on a full disk is truncated.
    /// @param line the line, including its terminator
    void append(byte[] line) throws IOException {
        FileChannel to = ensureOpen();
        if (length > 0 && length + line.length > maxBytes) to = rotate();
        try {
            ByteBuffer rest = ByteBuffer.wrap(line);
            while (rest.hasRemaining()) to.write(rest);
            length += line.length;
        } catch (IOException broken) {
            truncatePartialWrite(to);
            throw broken;
        }
    }

    /// Returns the paths of all possible log files, newest first. May be called from any thread.
    List<Path> paths() {
        return IntStream.rangeClosed(0, MAX_ROTATED_FILES)
                .mapToObj(number -> number == 0 ? file : numbered(number))
                .toList();
    }

    void force() throws IOException {
        if (channel != null) channel.force(false);
    }

    private void truncatePartialWrite(FileChannel to) {
        try {
            to.truncate(length);
        } catch (IOException e) {
            // The partial line is terminated when the file is next opened.
            closeQuietly();
        }
    }

    private FileChannel ensureOpen() throws IOException {
        FileChannel present = channel;
        if (present != null && present.isOpen()) return present;
        FileChannel fresh = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND),
                FileModes.PRIVATE_FILE);
        channel = fresh;
        length = fresh.size();
        if (length > 0 && !endsWithNewline()) length += fresh.write(ByteBuffer.wrap(new byte[] {'\n'}));
        return fresh;
    }

    /// Returns whether the file ends with a newline. A crash may have left a partial line.
    private boolean endsWithNewline() throws IOException {
        try (FileChannel in = FileChannel.open(file, StandardOpenOption.READ)) {
            ByteBuffer last = ByteBuffer.allocate(1);
            return in.read(last, length - 1) == 1 && last.get(0) == '\n';
        }
    }

    private FileChannel rotate() throws IOException {
        force();
        closeQuietly();
        for (int i = MAX_ROTATED_FILES - 1; i >= 1; i--) shift(numbered(i), numbered(i + 1));
        shift(file, numbered(1));
        FileChannel fresh = ensureOpen();
        AtomicFile.sync(directory);
        return fresh;
    }

    private Path numbered(int number) {
        return directory.resolve(NAME + "." + number);
    }

    private static void shift(Path from, Path to) throws IOException {
        if (Files.exists(from)) Files.move(from, to, StandardCopyOption.REPLACE_EXISTING);
    }

    private void closeQuietly() {
        try {
            close();
        } catch (IOException e) {
            // The file has already been flushed or is unusable.
        }
    }

    @Override
    public void close() throws IOException {
        FileChannel present = channel;
        channel = null;
        if (present != null) present.close();
    }
}
