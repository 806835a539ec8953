package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.domain.user.Owner;
import org.carrel.launch.storage.ReplicaFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives the snapshots of each replica that has become a home their own copies of the home's files (ADR 18).
///
/// One thread takes one short step for each home in turn. Many homes can thus arrive at once without slowing
/// the sessions, and the recent files of every home are copied early. The disk records what is left to do, so
/// the hourly pruning resumes the work after a failure.
final class SnapshotUnsharing implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SnapshotUnsharing.class);
    /// The pause lets other tasks get a replica's lock.
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final StoredReplicas stored;
    private final ReplicaFiles files;
    private final DiskReserve reserve;
    private final Set<Owner> pending = ConcurrentHashMap.newKeySet();
    private final Loop rounds;

    SnapshotUnsharing(StoredReplicas stored, ReplicaFiles files, DiskReserve reserve) {
        this.stored = stored;
        this.files = files;
        this.reserve = reserve;
        this.rounds = Loop.of("snapshot-unsharing", PAUSE, () -> runRound() ? Trigger.pause(PAUSE) : Trigger.REQUEST)
                .onPlatformThread();
    }

    void start() {
        rounds.startAfter(Trigger.REQUEST);
    }

    void request(Owner user) {
        pending.add(user);
        rounds.request();
    }

    /// Returns whether a step may hold the lock of the user's replica. Such a step is worth waiting for.
    boolean isPending(Owner user) {
        return pending.contains(user);
    }

    /// @return whether work is left
    boolean runRound() throws InterruptedException {
        boolean hasFailed = false;
        for (Owner user : List.copyOf(pending)) {
            if (!stored.tryLock(user)) continue;
            try {
                // The copies count as a large transfer, so that they leave room for the updates of replicas.
                if (reserve.problem(Long.MAX_VALUE).isPresent() || !files.unshareSnapshots(user)) pending.remove(user);
            } catch (IOException failed) {
                pending.remove(user);
                // COMPAT(0.17.0): A starter of an earlier release refuses the request for every user.
                if (!hasFailed)
                    log.warn("could not separate snapshots from a home user={} cause={}", user, failed.toString());
                hasFailed = true;
            } finally {
                stored.unlock(user);
            }
        }
        return !pending.isEmpty();
    }

    @Override
    public void close() {
        rounds.close(Loop.SHORT_CLOSE_TIMEOUT);
    }
}
