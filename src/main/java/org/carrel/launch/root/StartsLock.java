package org.carrel.launch.root;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.carrel.base.file.WriteFault;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prevents a scan for running sessions from overlapping with the launch of a session.
///
/// The lock works across processes. After Carrel is killed, its privileged starter may still be launching a session
/// while the next Carrel process is already scanning.
///
/// Each launch locks one byte of a file, and a scan locks the whole file. These are POSIX locks, which the kernel
/// releases when their process exits.
final class StartsLock implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StartsLock.class);
    /// How long to wait for the lock. The timeout is longer than any session takes to launch.
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    private static final long STEP_MILLIS = 20;

    private final ReentrantReadWriteLock localLock = new ReentrantReadWriteLock();
    private final AtomicLong starts = new AtomicLong();
    private final FileChannel file;
    /// Whether the lock file is open read-only because its disk is not writable. The file then supports only shared
    /// locks, but no session can start either.
    private final boolean readOnly;

    private StartsLock(FileChannel file, boolean readOnly) {
        this.file = file;
        this.readOnly = readOnly;
    }

    static StartsLock open(Path path) throws IOException {
        try {
            return new StartsLock(
                    FileChannel.open(
                            path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.READ),
                    false);
        } catch (IOException refused) {
            if (!WriteFault.isDiskFault(refused) || !Files.exists(path)) throw refused;
            return new StartsLock(FileChannel.open(path, StandardOpenOption.READ), true);
        }
    }

    /// An operation that runs while the lock is held.
    interface Work<T, E extends Exception> {
        T run() throws IOException, InterruptedException, E;
    }

    <T, E extends Exception> T runStart(Work<T, E> start) throws IOException, InterruptedException, E {
        localLock.readLock().lock();
        try (FileLock _ = file.lock(starts.getAndIncrement(), 1, true)) {
            return start.run();
        } finally {
            localLock.readLock().unlock();
        }
    }

    /// Waits up to 40 seconds for all session launches in progress, and then runs the scan.
    <T, E extends Exception> T runScan(Work<T, E> scan) throws IOException, InterruptedException, E {
        localLock.writeLock().lock();
        try (FileLock lock = lockWholeFile()) {
            if (lock == null)
                log.warn(
                        "timed out after {} while waiting for another privileged starter to"
                                + " finish starting sessions; scanning for running sessions anyway",
                        TIMEOUT);
            return scan.run();
        } finally {
            localLock.writeLock().unlock();
        }
    }

    private @Nullable FileLock lockWholeFile() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        FileLock lock = file.tryLock(0, Long.MAX_VALUE, readOnly);
        while (lock == null && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
            lock = file.tryLock(0, Long.MAX_VALUE, readOnly);
        }
        return lock;
    }

    /// Closes the lock file, after which this process cannot launch sessions.
    ///
    /// The method first waits up to 40 seconds for this process's launches in progress. Closing the file earlier
    /// would release their locks, and another process could scan before they finish.
    @Override
    public void close() throws IOException {
        boolean acquired = false;
        try {
            acquired = localLock.writeLock().tryLock(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            if (!acquired)
                log.warn(
                        "timed out after {} while waiting for sessions to finish starting; shutting down anyway",
                        TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            file.close();
            if (acquired) localLock.writeLock().unlock();
        }
    }
}
