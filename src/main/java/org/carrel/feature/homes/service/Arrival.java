package org.carrel.feature.homes.service;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.service.HomeService.Opened;
import org.carrel.feature.homes.service.HomeService.Order;
import org.carrel.feature.homes.service.HomeService.Progress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One move, as its destination node carries it out. `HomeService` describes the steps.
final class Arrival {
    private static final Logger log = LoggerFactory.getLogger(Arrival.class);

    private final MoveParts parts;
    private final LocalHomes homes;
    private final Owner user;
    private final Optional<NodeName> from;
    private final MoveReason reason;
    private final Optional<Duration> timeLimit;
    private final AtomicLong bytes = new AtomicLong();
    private volatile int percent;
    private Optional<Entry> formerLocation = Optional.empty();

    /// @param from the node with the files, or empty to create an empty home
    Arrival(MoveParts parts, Owner user, Optional<NodeName> from, MoveReason reason, Optional<Duration> timeLimit) {
        this.parts = parts;
        this.homes = parts.homes;
        this.user = user;
        this.from = from;
        this.reason = reason;
        this.timeLimit = timeLimit;
    }

    /// @return the home's new location
    Entry run() throws IOException, InterruptedException {
        if (from.isEmpty()) return homes.replaceDirectory(user, parts.copies, this::createEmpty);
        // The move may have waited for its turn.
        if (reason != MoveReason.MANUAL
                && parts.views.current().nodes().stream().anyMatch(NodeFacts::draining))
            throw new IOException(homes.me() + " is being drained");
        // The directory would be set aside while a session still writes to it.
        if (homes.inUse(parts.views.current()).contains(user))
            throw new IOException("a session on " + homes.me() + " still uses a former home directory of " + user);
        HomeService source = parts.nodes.at(from.get()).api(HomeService.class);
        Optional<Entry> moved = transfer(source, parts.replicatorFor(user));
        if (moved.isEmpty()) moved = transfer(source, Optional.empty());
        Entry entry = moved.orElseThrow();

        notifySource(source, entry);
        return entry;
    }

    /// Creates an empty home directory with a new `Lineage`. Without one, the directory would look like an old home
    /// directory that has lost its files.
    private void createEmpty() throws IOException, InterruptedException {
        parts.files.unpack(user, InputStream.nullInputStream());
        StoredCopy home = parts.copies.find(user, StoredCopy.Kind.HOME);
        Optional<AccountId> account = parts.registry.owners().current(user);
        if (account.isPresent())
            parts.copies.relabel(home, HomeLabel.NONE.with(account.get()).with(Lineage.start(UUID.randomUUID())));
    }

    /// @param replicator empty to ask for an archive
    /// @return empty if the transfer to the replica has failed, and an archive may succeed
    private Optional<Entry> transfer(HomeService source, Optional<Replicator> replicator)
            throws IOException, InterruptedException {
        boolean hasReplica =
                replicator.flatMap(it -> it.replicas().stored().of(user)).isPresent();
        Order order = new Order(
                user, homes.me(), reason, replicator.isPresent(), hasReplica, parts.spareBytes.getAsLong(), timeLimit);
        Opened opened = source.open(order).orElseThrow(refusal -> new IOException(refusal.text()));
        Optional<Entry> entry = Optional.empty();
        try {
            entry = opened.viaReplica()
                    ? receiveReplica(
                            source, opened.id(), replicator.orElseThrow().replicas())
                    : Optional.of(homes.replaceDirectory(user, parts.copies, () -> receiveArchive(source, opened)));
            return entry;
        } finally {
            if (entry.isEmpty()) {
                cancelAt(source, opened.id());
                if (replicator.isPresent() && opened.viaReplica())
                    replicator.get().replicas().cancelTransfers(user);
            }
        }
    }

    /// The files become this node's replica first. Whatever fails afterward, they are a copy that the checks of
    /// ADR 18 know how to handle.
    private Optional<Entry> receiveReplica(HomeService source, String id, LocalReplicaService replicas)
            throws IOException, InterruptedException {
        while (true)
            switch (source.progress(id)) {
                case Progress.Running(var sent, var estimate) -> {
                    bytes.set(sent);
                    percent = estimate;
                }
                case Progress.Complete(var sent, var lineage) -> {
                    bytes.set(sent);
                    return Optional.of(takeOver(source, id, lineage, replicas));
                }
                case Progress.Failed(var sent, var cause, var allowsArchive) -> {
                    bytes.set(sent);
                    if (!allowsArchive) throw new IOException(cause);
                    log.info("moving a home directory as an archive instead user={} cause=\"{}\"", user, cause);
                    return Optional.empty();
                }
            }
    }

    /// The home is closed here, because the other nodes learn of the new location before the files are in place.
    private Entry takeOver(HomeService source, String id, Lineage lineage, LocalReplicaService replicas)
            throws IOException, InterruptedException {
        if (!homes.close(user, MoveParts.movingMessage(user, homes.me(), reason)))
            throw new IOException("the home directory of " + user + " is already being moved");
        try {
            Entry entry = replicas.takeOver(user, lineage, () -> commit(source, id));
            parts.replicator.ifPresent(it -> it.recordArrival(user));
            return entry;
        } finally {
            homes.reopen(user);
        }
    }

    private void receiveArchive(HomeService source, Opened opened) throws IOException, InterruptedException {
        bytes.set(0);
        long maxBytes = reason == MoveReason.MANUAL ? Long.MAX_VALUE : parts.spareBytes.getAsLong();
        try (IncomingArchive archive = new IncomingArchive(source, opened.id(), bytes, maxBytes)) {
            parts.files.unpack(user, archive);
            archive.confirm();
        }
        if (opened.canCommit()) commit(source, opened.id());
        parts.replicator.ifPresent(it -> it.recordArrival(user));
    }

    /// If the response is lost, a cancellation settles the outcome, which the source's record then shows.
    private void commit(HomeService source, String id) throws IOException, InterruptedException {
        Entry location;
        try {
            location = source.commit(id);
        } catch (IOException unknown) {
            source.cancel(id);
            location = source.location(user)
                    .filter(it -> it.node().equals(homes.me()))
                    .orElseThrow(() -> unknown);
        }
        parts.registry.merge(HomeLocations.EMPTY.with(user, location));
        // The user may have continued with a replica while the response was on its way.
        if (!parts.registry.isHere(user))
            throw new IOException("the home directory of " + user + " has a new location");
        formerLocation = Optional.of(new Entry(from.orElseThrow(), location.version() - 1, location.account()));
    }

    /// Returns the location that the source node has handed over. COMPAT(0.17.0): A node of 0.17.0 does not report it.
    Optional<Entry> formerLocation() {
        return formerLocation;
    }

    private static void cancelAt(HomeService source, String id) throws InterruptedException {
        try {
            source.cancel(id);
        } catch (IOException unreachable) {
            // The source node cancels the move by itself after a minute.
            log.debug("could not cancel the move of a home directory cause={}", unreachable.toString());
        }
    }

    /// A failure is harmless, because the source also learns of the move from the replicated store.
    private void notifySource(HomeService source, Entry entry) throws InterruptedException {
        try {
            source.arrived(user, entry);
        } catch (IOException unreachable) {
            log.warn(
                    "moved a home directory, but could not notify the source node user={} cause={}",
                    user,
                    unreachable.toString());
        }
    }

    long bytes() {
        return bytes.get();
    }

    int percent() {
        return percent;
    }

    boolean hasFiles() {
        return from.isPresent();
    }

    MoveReason reason() {
        return reason;
    }
}
