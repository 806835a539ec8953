package org.carrel.base.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.carrel.base.BulkInputStream;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.child.ChildTimeoutException;

/// Flushes files to disk before Carrel reports them as written, or gives up another copy. Without a flush, a power cut
/// within half a minute leaves files that have the right names and no content. `AtomicFile` covers small files.
public final class Durable {
    private static final Duration FLUSH_TIMEOUT = Duration.ofMinutes(10);
    /// Even an SD card writes this amount within the timeouts of a transfer.
    private static final long MAX_UNFLUSHED_BYTES = 64L << 20;

    private Durable() {}

    /// Gives a finished file or directory its final name. The new name and a file's content are on disk when this
    /// method returns. The caller must have flushed the files inside a directory.
    public static void rename(Path from, Path to) throws IOException {
        if (Files.isRegularFile(from, LinkOption.NOFOLLOW_LINKS)) AtomicFile.sync(from);
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        Path parent = to.toAbsolutePath().resolveSibling("");
        // A directory that collects backups may allow writing but not reading.
        if (Files.isReadable(parent)) AtomicFile.sync(parent);
        else flushFileSystem(to);
    }

    /// Flushes everything below the directories, by flushing each of their file systems once. That is much faster than
    /// flushing many files one by one, and root does not have to open a user's files.
    public static void flushTrees(Collection<Path> directories) throws IOException {
        Set<Object> devices = new HashSet<>();
        for (Path directory : directories)
            if (devices.add(Files.getAttribute(directory, "unix:dev"))) flushFileSystem(directory);
    }

    /// Wraps an archive that is being unpacked below the directory, and flushes at intervals. Otherwise the final flush
    /// could have gigabytes to write, and the sender would stop waiting.
    public static InputStream flushingWhileRead(InputStream archive, Path directory) {
        return new BulkInputStream() {
            private long unflushedBytes;

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                if (unflushedBytes >= MAX_UNFLUSHED_BYTES) {
                    flushFileSystem(directory);
                    unflushedBytes = 0;
                }
                int count = archive.read(into, offset, length);
                unflushedBytes += Math.max(count, 0);
                return count;
            }
        };
    }

    private static void flushFileSystem(Path path) throws IOException {
        String failure = "could not flush " + path + " to disk: ";
        try {
            ChildProgram.Result sync = ChildProgram.of(
                            List.of("/bin/sync", "-f", path.toAbsolutePath().toString()))
                    .runAsIo(FLUSH_TIMEOUT);
            if (sync.status() != 0)
                throw new IOException(failure + sync.errors().strip());
        } catch (ChildTimeoutException late) {
            throw new IOException(failure + "the disk is not responding", late);
        }
    }
}
