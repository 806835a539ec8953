package org.carrel.feature.homes.service;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.BulkInputStream;
import org.carrel.base.BytePipe;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.api.SnapshotStatus;
import org.carrel.feature.homes.model.ReplicaLimits;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.launch.storage.StoredCopies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps earlier versions of files on a node that has no other node to replicate to. The node sends each used home to
/// itself, so the copy and its snapshots are stored and expire like those of any replica. When a second node joins,
/// `StoredReplicas.retireObsolete` turns the copy into a snapshot.
///
/// The copy's label has no lineage, so the copy never counts as newer than the home. No thread runs until a home is
/// used.
public final class LocalSnapshots implements AlertSource, SnapshotStatus, AutoCloseable {
    private static final AlertType FAILED = AlertType.warning(
            "files.snapshot-failed",
            "could not save earlier versions of the files of {users} on {node}: {cause}",
            "Carrel will retry. Free some disk space, or change the settings in homes.replicas");
    private static final AlertType INCOMPLETE = AlertType.warning(
            "files.snapshot-incomplete",
            "the latest saved version of the files of {users} is incomplete, because some files on {node}"
                    + " cannot be read",
            "Check the permissions of the files and the disk. The log of {node} names the first of these files");

    private static final Logger log = LoggerFactory.getLogger(LocalSnapshots.class);
    private static final Duration PRUNE_INTERVAL = Duration.ofHours(1);

    /// A failed copy waits this many intervals, because each attempt may fill the disk up to the reserve.
    private static final int RETRY_INTERVALS = 10;

    public record Parts(
            LocalHomes homes,
            StoredCopies copies,
            ReplicaFiles files,
            ReplicaLimits limits,
            DiskReserve reserve,
            Views views,
            InstantSource time) {}

    private final Parts parts;
    private final StoredReplicas stored;
    private final PendingSnapshots pending;
    private final Loop rounds;
    private final HomeProblems failures = new HomeProblems();

    /// When each home that may have changed is copied next.
    private final Map<Owner, Instant> due = new ConcurrentHashMap<>();

    private Instant nextPruning = Instant.MIN;

    /// @param replicas the service that also writes this node's replicas, if the node is part of a cluster
    public LocalSnapshots(Parts parts, Optional<LocalReplicaService> replicas, Path directory) {
        this.parts = parts;
        this.stored = replicas.map(LocalReplicaService::stored)
                .orElseGet(() -> new StoredReplicas(
                        parts.homes().registry(),
                        parts.copies(),
                        parts.files(),
                        new ReplicaList(directory.resolve("replicas")),
                        parts.time()));
        this.pending = new PendingSnapshots(directory.resolve("pending-snapshots"));
        this.rounds = Loop.every("local-snapshots", Replicator.interval(parts.limits()), this::runRound)
                .onPlatformThread();
    }

    public void start() {
        resume();
        if (!due.isEmpty()) rounds.start();
        parts.homes().onUse(user -> {
            if (!user.hasPersistentHome() || !isNeeded()) return;
            schedule(user);
            rounds.start();
        });
    }

    /// Schedules the snapshots that were pending at the last shutdown. If the disk is full, the alert returns at once.
    void resume() {
        for (Owner user : pending.read()) {
            schedule(user);
            if (isNeeded()) parts.reserve().problem(0).ifPresent(cause -> recordFailure(user, cause));
        }
    }

    synchronized void schedule(Owner user) {
        if (due.putIfAbsent(user, parts.time().instant().plus(parts.limits().interval())) == null) pending.add(user);
    }

    private synchronized void recordSuccess(Owner user) {
        failures.remove(user);
        if (!due.containsKey(user)) pending.remove(user);
    }

    private void recordFailure(Owner user, String cause) {
        failures.put(user, HomeProblems.Problem.of(FAILED, "node", parts.homes().me(), "cause", cause));
    }

    @Override
    public boolean isPaused(Owner user) {
        return parts.homes().registry().isHere(user)
                && isNeeded()
                && (failures.has(user) || parts.reserve().problem(0).isPresent());
    }

    private boolean isNeeded() {
        View view = parts.views().current();
        return Replicator.hasNoPartner(view)
                && view.absent().isEmpty()
                && parts.files().transferProblem().isEmpty();
    }

    void runRound() throws IOException, InterruptedException {
        Instant now = parts.time().instant();
        if (now.isAfter(nextPruning)) {
            nextPruning = now.plus(PRUNE_INTERVAL);
            stored.pruneAll();
        }
        for (Map.Entry<Owner, Instant> each : Map.copyOf(due).entrySet()) {
            Owner user = each.getKey();
            if (each.getValue().isAfter(now) || !stored.tryLock(user)) continue;
            try {
                due.remove(user);
                if (parts.homes().inUse(parts.views().current()).contains(user)) schedule(user);
                if (isNeeded()) copy(user);
                recordSuccess(user);
            } catch (IOException failed) {
                due.put(user, now.plus(parts.limits().interval().multipliedBy(RETRY_INTERVALS)));
                log.warn("could not take a snapshot of a home directory user={} cause={}", user, failed.toString());
                recordFailure(user, String.valueOf(failed.getMessage()));
            } finally {
                stored.unlock(user);
            }
        }
    }

    private void copy(Owner user) throws IOException, InterruptedException {
        HomeRegistry registry = parts.homes().registry();
        StoredCopy home = parts.copies().find(user, StoredCopy.Kind.HOME);
        if (home.content() != StoredCopy.Content.FILES
                || !registry.isHere(user)
                || !registry.owners().owns(user, home.label())) return;
        Instant walkStart = parts.time().instant();
        String fingerprint = ReplicaSender.fingerprint(parts.files(), user);
        Duration age = Duration.between(walkStart, parts.time().instant());
        if (stored.confirm(new ReplicaService.HomeState(user, HomeLabel.NONE, fingerprint, false, age), registry.me()))
            return;
        stored.prune(user);
        Optional<String> problem = parts.reserve().problem(0);
        if (problem.isEmpty()) problem = stored.prepareToReceive(user, home.label());
        if (problem.isPresent()) throw new IOException(problem.get());
        Instant now = parts.time().instant();
        Instant verified = stored.of(user)
                .flatMap(it -> it.label().transfer())
                .map(HomeLabel.Transfer::verified)
                .filter(last -> last.plus(LocalReplicaService.VERIFY_EVERY).isAfter(now))
                .orElse(now);
        transfer(
                home,
                HomeLabel.NONE
                        .with(registry.owners().requireOwner(user, home.label()))
                        .with(new HomeLabel.Transfer(registry.me(), now, verified, "", fingerprint)));
        stored.refresh(user)
                .label()
                .transfer()
                .map(HomeLabel.Transfer::missing)
                .filter(missing -> !missing.isEmpty())
                .ifPresent(missing ->
                        log.warn("could not read some files for a snapshot user={} missing=\"{}\"", user, missing));
        if (parts.limits().limitsSnapshots()) stored.limitSnapshots(user);
    }

    private void transfer(StoredCopy home, HomeLabel label) throws IOException, InterruptedException {
        BytePipe data = new BytePipe();
        ReserveCheck checked = new ReserveCheck(data.input());
        try (data;
                BytePipe requests = new BytePipe()) {
            Threads.startDaemon("snapshot-serve", () -> {
                try (data) {
                    parts.files().serve(home, home.user(), requests.input(), data.output());
                } catch (IOException failed) {
                    log.debug("stopped sending a home directory user={} cause={}", home.user(), failed.toString());
                }
            });
            parts.files().receive(home.user(), label, parts.limits().bytesPerSecond(), checked, requests.output());
        } catch (IOException failed) {
            throw checked.problem.map(reason -> new IOException(reason, failed)).orElse(failed);
        }
    }

    /// Ends the stream, and thus fails the transfer, when the disk reserve is reached.
    private final class ReserveCheck extends BulkInputStream {
        private static final long CHECK_EVERY_BYTES = 1 << 20;
        private final InputStream source;
        private long receivedBytes;
        private long checkedBytes;
        volatile Optional<String> problem = Optional.empty();

        ReserveCheck(InputStream source) {
            this.source = source;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (receivedBytes - checkedBytes >= CHECK_EVERY_BYTES) {
                checkedBytes = receivedBytes;
                problem = parts.reserve().problem(receivedBytes);
            }
            int read = problem.isPresent() ? -1 : source.read(into, offset, length);
            receivedBytes += Math.max(read, 0);
            return read;
        }
    }

    @Override
    public List<Alert> activeAlerts() {
        HomeRegistry registry = parts.homes().registry();
        HomeProblems incomplete = new HomeProblems();
        for (ReplicaService.Replica copy : stored.incomplete())
            if (copy.home().equals(registry.me()) && registry.isHere(copy.user()))
                incomplete.put(copy.user(), HomeProblems.Problem.of(INCOMPLETE, "node", registry.me()));
        return Stream.concat(failures.alerts().stream(), incomplete.alerts().stream())
                .toList();
    }

    @Override
    public void close() {
        rounds.close(Loop.SHORT_CLOSE_TIMEOUT);
    }
}
