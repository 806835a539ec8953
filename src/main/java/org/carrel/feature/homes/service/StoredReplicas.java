package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Content;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.ReplicaLimits;
import org.carrel.feature.homes.model.StoredCopyDecision.Ownership;
import org.carrel.feature.homes.service.ReplicaService.HomeState;
import org.carrel.feature.homes.service.ReplicaService.Replica;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.launch.storage.StoredCopies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the replicas on this node's disk. It tracks which replicas exist, decides which may be overwritten, and
/// removes obsolete replicas and snapshots.
final class StoredReplicas {
    private static final Logger log = LoggerFactory.getLogger(StoredReplicas.class);
    /// A replica is obsolete if another replica of the same home directory is newer by this much. A replica that is
    /// still in use gets an update at least daily.
    private static final Duration OBSOLETE_AGE = Duration.ofDays(3);

    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(5);

    private final HomeRegistry registry;
    private final StoredCopies copies;
    private final ReplicaFiles files;
    private final ReplicaList list;
    private final InstantSource time;
    /// The users whose replica directory is being changed.
    private final Set<Owner> busy = ConcurrentHashMap.newKeySet();

    private final Object unlocked = new Object();
    /// Serializes disk scans, so that an older scan cannot overwrite the result of a newer scan.
    private final ReentrantLock scanLock = new ReentrantLock();

    /// When each replica of a former home was first seen in its current state.
    private final Map<Replica, Instant> unchangedSince = new ConcurrentHashMap<>();

    private volatile boolean wasScanned;

    StoredReplicas(
            HomeRegistry registry, StoredCopies copies, ReplicaFiles files, ReplicaList list, InstantSource time) {
        this.registry = registry;
        this.copies = copies;
        this.files = files;
        this.list = list;
        this.time = time;
    }

    /// Reads the disk and updates the list of replicas.
    /// @return all copies on the disk
    List<StoredCopy> scan() throws IOException {
        scanLock.lock();
        try {
            List<StoredCopy> all = copies.all();
            list.reconcile(
                    all.stream().filter(copy -> copy.kind() == Kind.REPLICA).toList(), true);
            wasScanned = true;
            return all;
        } finally {
            scanLock.unlock();
        }
    }

    /// Reads one replica from the disk and updates the list.
    StoredCopy refresh(Owner user) throws IOException {
        scanLock.lock();
        try {
            StoredCopy replica = copies.find(user, Kind.REPLICA);
            list.reconcile(List.of(replica), false);
            return replica;
        } finally {
            scanLock.unlock();
        }
    }

    /// Reads the disk, unless this process has already done so.
    void scanOnce() throws IOException {
        if (!wasScanned) scan();
    }

    /// Returns the replicas, except those of former homes and of accounts that no longer exist.
    List<Replica> replicas() throws IOException {
        scanOnce();
        return list.replicas().stream().filter(this::isOfCurrentHome).toList();
    }

    /// Returns the replicas that lack unreadable files. This method does not read the disk.
    List<Replica> incomplete() {
        return list.replicas().stream()
                .filter(replica -> !replica.missing().isEmpty() && isOfCurrentHome(replica))
                .toList();
    }

    Optional<Replica> of(Owner user) {
        return list.of(user).filter(this::isOfCurrentHome);
    }

    private boolean isOfCurrentHome(Replica replica) {
        return !replica.label().isOfFormerHome() && registry.owners().owns(replica.user(), replica.label());
    }

    /// @return false if another task is changing the user's replica directory
    boolean tryLock(Owner user) {
        return busy.add(user);
    }

    /// Works like `tryLock`, but waits for a short task, because a user is waiting for a move.
    boolean lockSoon(Owner user) throws InterruptedException {
        long deadline = System.nanoTime() + LOCK_TIMEOUT.toNanos();
        synchronized (unlocked) {
            while (!tryLock(user)) {
                long left = deadline - System.nanoTime();
                if (left <= 0) return false;
                TimeUnit.NANOSECONDS.timedWait(unlocked, left);
            }
        }
        return true;
    }

    void unlock(Owner user) {
        busy.remove(user);
        synchronized (unlocked) {
            unlocked.notifyAll();
        }
    }

    /// Returns whether the replica on the disk is a complete copy of the home in this state, and is not due for
    /// verification. If so, the replica counts as updated at the start of the walk, because the walk may have
    /// missed any later change. The caller must hold the lock from `tryLock`.
    boolean confirm(HomeState home, NodeName from) throws IOException {
        // The age is negative if the home node's clock was set back, so the start of the walk is unknown.
        if (home.age().isNegative()) return false;
        // Read the clock first, because `refresh` may wait for a scan of the whole disk.
        Instant walkStart = time.instant().minus(home.age());
        StoredCopy replica = refresh(home.user());
        Instant now = time.instant();
        boolean isCurrent = replica.content() == (home.isEmpty() ? Content.EMPTY : Content.FILES)
                && registry.owners().owns(home.user(), replica.label())
                && replica.label().lineage().equals(home.label().lineage())
                && replica.label()
                        .transfer()
                        .filter(last -> last.from().equals(from) && last.hasCopied(home.fingerprint()))
                        .filter(last -> !now.isBefore(last.at()))
                        .filter(last -> now.isBefore(last.verified().plus(LocalReplicaService.VERIFY_EVERY)))
                        .isPresent();
        if (isCurrent) list.recordConfirmation(home.user(), walkStart);
        return isCurrent;
    }

    /// Prepares to overwrite the user's replica without losing changes that exist only there. If the replica is
    /// newer than the offered files, the offer is refused. If the two have diverged, the replica is set aside.
    ///
    /// The caller must hold the lock from `tryLock`.
    /// @return the reason for refusing the offer, or empty to accept it
    Optional<String> prepareToReceive(Owner user, HomeLabel offered) throws IOException {
        StoredCopy replica = refresh(user);
        Ownership ownership = registry.owners().of(user, replica.label().account());
        if (ownership == Ownership.UNKNOWN)
            return Optional.of("the node already has a replica for a different account that is also named " + user);
        if (ownership == Ownership.GONE) return hold(replica, true);
        if (!replica.exists()) return Optional.empty();
        if (replica.label().isNewerThan(offered))
            return Optional.of("the replica of the home directory of " + user + " is newer than the original");
        return replica.label().divergesFrom(offered) ? hold(replica, false) : Optional.empty();
    }

    private Optional<String> hold(StoredCopy replica, boolean isAccountGone) throws IOException {
        if (!copies.hold(replica, isAccountGone)) return Optional.of("the replica is being set aside");
        refresh(replica.user());
        log.info("set aside a replica that does not match the home directory user={}", replica.user());
        return Optional.empty();
    }

    /// Converts obsolete replicas to snapshots. A replica is obsolete if this node now has the home directory
    /// itself, or if another node has a much newer replica.
    /// @param elsewhere returns a user's replicas on other nodes
    void retireObsolete(Function<Owner, Map<NodeName, Replica>> elsewhere) throws IOException, InterruptedException {
        for (Replica replica : replicas()) {
            Owner user = replica.user();
            boolean isHere = registry.isHere(user);
            boolean isReplaced = elsewhere.apply(user).values().stream()
                    .anyMatch(other -> other.at().isAfter(replica.at().plus(OBSOLETE_AGE))
                            && !other.label().divergesFrom(replica.label())
                            && !replica.label().isNewerThan(other.label()));
            if (!isHere && !isReplaced || !tryLock(user)) continue;
            try {
                if (isHere) retireBesideHome(user);
                else retire(user);
            } finally {
                unlock(user);
            }
        }
    }

    private void retireBesideHome(Owner user) throws IOException, InterruptedException {
        StoredCopy home = copies.find(user, Kind.HOME);
        StoredCopy replica = refresh(user);
        // Keep the replica if the home is missing or empty, because `HomeRecovery` needs it.
        if (!home.exists() || home.content() == Content.EMPTY && replica.content() == Content.FILES) return;
        if (replica.content() == Content.FILES && replica.label().outranks(home.label())) return;
        if (prepareToReceive(user, home.label()).isEmpty()) retire(user);
    }

    private void retire(Owner user) throws IOException, InterruptedException {
        files.prune(user, true, time.instant());
        refresh(user);
        log.info("converted the replica of a home directory to a snapshot user={}", user);
    }

    /// Returns the user's replica if it is of a former home that a session on another node still uses.
    Optional<Replica> ofFormerHome(Owner user) {
        return list.of(user).filter(replica -> replica.label().isOfFormerHome());
    }

    /// Converts a former home's replica to a snapshot if the directory itself has been returned, and its node has
    /// not rebooted in between. The caller must hold the lock from `tryLock`.
    void retireReturned(Owner user, HomeLabel returned) throws IOException, InterruptedException {
        Optional<Lineage> replica = ofFormerHome(user).flatMap(it -> it.label().lineage());
        if (replica.isPresent() && returned.transfer().isEmpty() && replica.equals(returned.lineage())) retire(user);
    }

    /// Sets aside each replica of a former home that was not updated within the timeout. Its node may have lost
    /// its disk, so the user gets the files from here.
    void holdAbandoned(Duration timeout) throws IOException {
        List<Replica> former = list.replicas().stream()
                .filter(replica -> replica.label().isOfFormerHome())
                .toList();
        unchangedSince.keySet().retainAll(former);
        Instant now = time.instant();
        for (Replica replica : former) {
            Instant since = unchangedSince.computeIfAbsent(replica, _ -> now);
            if (now.isBefore(since.plus(timeout)) || !tryLock(replica.user())) continue;
            try {
                StoredCopy copy = refresh(replica.user());
                if (copy.label().equals(replica.label())) hold(copy, false);
            } finally {
                unlock(replica.user());
            }
        }
    }

    /// Deletes expired snapshots and the remains of interrupted transfers.
    /// @return the users who had a replica or snapshots
    List<Owner> pruneAll() throws IOException, InterruptedException {
        List<Owner> users = copies.all().stream()
                .filter(copy -> copy.kind() == Kind.REPLICA)
                .map(StoredCopy::user)
                .toList();
        for (Owner user : users) {
            if (!tryLock(user)) continue;
            try {
                prune(user);
            } finally {
                unlock(user);
            }
        }
        return users;
    }

    /// Limits the space of the user's snapshots after a transfer. The caller must hold the lock from `tryLock`.
    void limitSnapshots(Owner user) throws InterruptedException {
        try {
            files.limitSnapshots(user, ReplicaLimits.MAX_SNAPSHOT_BYTES, time.instant());
        } catch (IOException failed) {
            log.warn("could not limit the snapshots of a home directory user={} cause={}", user, failed.toString());
        }
    }

    /// Deletes the user's old snapshots. The caller must hold the lock from `tryLock`.
    void prune(Owner user) throws InterruptedException {
        try {
            files.prune(user, false, time.instant());
        } catch (IOException failed) {
            log.warn("could not delete old snapshots of a home directory user={} cause={}", user, failed.toString());
        }
    }
}
