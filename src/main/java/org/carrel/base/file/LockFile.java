package org.carrel.base.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/// Keeps a second program out of a directory. The kernel takes the lock back from whoever dies.
///
/// On a read-only disk there are only locks for readers. One keeps nobody out who comes later, but is refused while
/// somebody holds the directory from before.
public final class LockFile {
    private LockFile() {}

    /// @param file made when missing
    /// @return to be closed when the directory is free again; empty while another program holds it
    public static Optional<FileChannel> take(Path file) throws IOException {
        boolean readOnly = false;
        FileChannel channel;
        try {
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException refused) {
            if (!WriteFault.isOfDisk(refused) || !Files.exists(file)) throw refused;
            channel = FileChannel.open(file, StandardOpenOption.READ);
            readOnly = true;
        }
        try {
            if (channel.tryLock(0, Long.MAX_VALUE, readOnly) != null) return Optional.of(channel);
        } catch (OverlappingFileLockException here) {
            // this very program holds it
        }
        channel.close();
        return Optional.empty();
    }
}
