package org.carrel.base.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/// Prevents two processes from using the same directory. The kernel releases the lock when its holder exits.
///
/// On a read-only disk, only a shared lock is possible. Such a lock still detects a process that already holds the
/// exclusive lock. It does not keep out processes that start later.
public final class LockFile {
    private LockFile() {}

    /// Tries to acquire the lock.
    /// @param file the lock file, which is created if necessary
    /// @return the channel to close to release the lock, or empty if the lock is already held
    public static Optional<FileChannel> tryLock(Path file) throws IOException {
        boolean readOnly = false;
        FileChannel channel;
        try {
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException refused) {
            if (!WriteFault.isDiskFault(refused) || !Files.exists(file)) throw refused;
            channel = FileChannel.open(file, StandardOpenOption.READ);
            readOnly = true;
        }
        try {
            if (channel.tryLock(0, Long.MAX_VALUE, readOnly) != null) return Optional.of(channel);
        } catch (OverlappingFileLockException alreadyHeld) {
            // This process already holds the lock.
        }
        channel.close();
        return Optional.empty();
    }
}
