package org.carrel.feature.compat.maat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import org.carrel.launch.OsHost;
import org.carrel.launch.OsMonitor;
import org.carrel.launch.OsProcess;
import org.jspecify.annotations.Nullable;

/// Provides snapshots of the host and of the processes with a given name. A snapshot is taken on demand and cached for
/// `MAX_AGE`. This class is thread-safe: one thread takes the snapshot while the others wait.
final class ProcessSnapshots {
    static final Duration MAX_AGE = Duration.ofSeconds(1);

    /// The state of the host and its processes at one moment.
    /// @param processes the matching processes, by user
    record Snapshot(Instant at, SortedMap<String, List<OsProcess>> processes, OsHost host) {
        Map<String, List<Instant>> creationTimes() {
            Map<String, List<Instant>> creationTimes = new TreeMap<>();
            processes.forEach((user, theirs) -> creationTimes.put(
                    user, theirs.stream().map(OsProcess::created).toList()));
            return creationTimes;
        }
    }

    private final OsMonitor watch;
    private final String name;
    private final InstantSource time;
    /// Prevents several threads from scanning /proc at once. Holding the lock during the scan is safe, because
    /// reading /proc does not block.
    private final ReentrantLock lock = new ReentrantLock();

    private @Nullable Snapshot last;

    ProcessSnapshots(OsMonitor watch, String name, InstantSource time) {
        this.watch = watch;
        this.name = name;
        this.time = time;
    }

    Snapshot snapshot() throws IOException {
        lock.lock();
        try {
            Instant now = time.instant();
            Snapshot before = last;
            if (before != null
                    && !now.isBefore(before.at())
                    && now.isBefore(before.at().plus(MAX_AGE))) return before;
            SortedMap<String, List<OsProcess>> byUser = new TreeMap<>();
            for (OsProcess process : watch.named(name))
                byUser.computeIfAbsent(process.user(), _ -> new ArrayList<>()).add(process);
            Snapshot snapshot = new Snapshot(now, byUser, watch.host());
            last = snapshot;
            return snapshot;
        } finally {
            lock.unlock();
        }
    }
}
