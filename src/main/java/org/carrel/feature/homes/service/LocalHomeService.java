package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Views;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.launch.storage.StoredCopies;

/// Moves homes to and from this node. `IncomingMoves` and `OutgoingMoves` do the work.
public final class LocalHomeService implements HomeService, AutoCloseable {
    private final HomeRegistry registry;
    private final MoveParts parts;
    private final IncomingMoves incoming;
    private final OutgoingMoves outgoing;

    /// @param views this node's views of the cluster
    public LocalHomeService(
            LocalHomes homes, HomeFiles files, StoredCopies copies, Views views, Nodes nodes, InstantSource time) {
        this.registry = homes.registry();
        this.parts = new MoveParts(homes, files, copies, views, nodes, time);
        this.outgoing = new OutgoingMoves(parts);
        this.incoming = new IncomingMoves(parts, outgoing::isLeaving);
    }

    /// Lets moves send only what a replica lacks, and leave a replica behind.
    public void replicateWith(Replicator local) {
        parts.replicator = Optional.of(local);
    }

    /// @param spareBytes supplies the disk space that arriving homes may use
    /// @param isAutomatic whether this node's settings allow automatic moves
    public void configure(LongSupplier spareBytes, BooleanSupplier isAutomatic) {
        parts.spareBytes = spareBytes;
        parts.isAutomatic = isAutomatic;
    }

    /// Records the moves that are not manual. The REST API records a manual move, with the administrator's name.
    public void auditWith(Audit audit) {
        parts.audit = audit;
    }

    @Override
    public HomeLocations locations() {
        return registry.all();
    }

    @Override
    public Optional<HomeLocations.Entry> location(Owner user) {
        return registry.entry(user);
    }

    @Override
    public Answer<Move> fetch(Owner user, boolean withFiles) throws IOException, InterruptedException {
        return incoming.startManual(user, withFiles);
    }

    @Override
    public Answer<Move> fetch(Owner user, MoveReason reason, Optional<Duration> timeLimit) {
        return incoming.start(user, reason, timeLimit);
    }

    @Override
    public Optional<Move> latest(Owner user) {
        return incoming.latest(user);
    }

    @Override
    public Map<Owner, Lineage> homesOnDisk() throws IOException {
        Map<Owner, Lineage> found = new HashMap<>();
        for (StoredCopy copy : parts.copies.all())
            if (copy.kind() == StoredCopy.Kind.HOME && copy.content() == StoredCopy.Content.FILES)
                copy.label().lineage().ifPresent(it -> found.put(copy.user(), it));
        return found;
    }

    @Override
    public Overview overview() throws IOException {
        Optional<Replicator> replicator = parts.replicator;
        if (replicator.isEmpty()) return new Overview(incoming.unfinished(), Optional.empty());
        long replicas = replicator.get().replicas().stored().replicas().stream()
                .filter(replica -> !replica.home().equals(registry.me()))
                .count();
        return new Overview(incoming.unfinished(), Optional.of((int) replicas));
    }

    @Override
    public Answer<Opened> open(Order order) throws IOException, InterruptedException {
        return outgoing.open(order);
    }

    @Override
    public Progress progress(String id) throws InterruptedException {
        return outgoing.progress(id);
    }

    @Override
    public Piece piece(String archiveId, long number) throws IOException, InterruptedException {
        return outgoing.find(archiveId).piece(number);
    }

    @Override
    public HomeLocations.Entry commit(String id) throws IOException, InterruptedException {
        return outgoing.find(id).commit();
    }

    @Override
    public void cancel(String archiveId) {
        outgoing.cancel(archiveId);
    }

    @Override
    public void arrived(Owner user, HomeLocations.Entry home) throws InterruptedException {
        outgoing.arrived(user, home);
    }

    boolean isLeaving(Owner user) {
        return outgoing.isLeaving(user);
    }

    @Override
    public void close() {
        incoming.close();
        outgoing.close();
    }
}
