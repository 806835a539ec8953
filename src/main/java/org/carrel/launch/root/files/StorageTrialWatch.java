package org.carrel.launch.root.files;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.base.Alert;
import org.carrel.base.Threads;
import org.carrel.base.file.MountPoints;
import org.carrel.launch.root.host.Directories;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repeats the `StorageTrial` for homes on NFS, because the server's options can change at any time. At most one trial
/// runs, on its own thread, so a hung server delays no caller.
final class StorageTrialWatch {
    private static final Logger log = LoggerFactory.getLogger(StorageTrialWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private final Directories directories;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile long dueNanos = System.nanoTime();
    private volatile Optional<Alert> problem = Optional.empty();

    StorageTrialWatch(Directories directories) {
        this.directories = directories;
    }

    /// Returns the result of the last trial that had one.
    Optional<Alert> problem() {
        return problem;
    }

    /// Starts a trial if one is due.
    void refresh() {
        if (System.nanoTime() - dueNanos >= 0 && !isRunning.getAndSet(true))
            Threads.startDaemon("storage-trial", this::run);
    }

    private void run() {
        try {
            problem = isOnNfs()
                    ? StorageTrial.runBlocking(directories.homes())
                            .filter(this::affectsUsers)
                            .map(StorageTrial.Failure::alert)
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException noResult) {
            log.debug("could not try the storage of the homes cause={}", noResult.toString());
        } finally {
            dueNanos = System.nanoTime() + INTERVAL.toNanos();
            isRunning.set(false);
        }
    }

    private boolean isOnNfs() throws IOException {
        Map<String, String> types = MountPoints.types();
        types.values().removeIf(type -> !type.startsWith("nfs"));
        return !types.isEmpty()
                && types.containsKey(MountPoints.containing(directories.homes()).toString());
    }

    private boolean affectsUsers(StorageTrial.Failure failure) {
        // System accounts with existing homes work without root's rights, and many sites export their homes that way.
        if (failure.type().equals(StorageTrial.ROOT_REFUSED))
            return directories.accounts().isEmpty();
        return !failure.affectsOnlyGroupFolders() || Files.exists(directories.writableFolders());
    }
}
