package org.carrel.cluster.store;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.Loop;
import org.carrel.base.RandomBytes;
import org.carrel.base.json.Json;
import org.carrel.domain.machine.NodeId;

/// The records that all nodes of a cluster share. Each node keeps every record that it may read, both in memory and on
/// disk.
///
/// Each node polls all others for changes, and passes on the changes that it receives. After downtime, a node can
/// therefore catch up from any peer.
///
/// There is no leader and no quorum. Both sides of a network partition keep working, and each record type's merge
/// function resolves the conflicts afterward.
///
/// Open all maps before the first call of [#receive].
public final class ReplicatedStore implements AlertSource, AutoCloseable {
    public static final Duration REPLICATION_TIMEOUT = Duration.ofSeconds(1);

    private static final int MAX_BATCH_RECORDS = 500;
    /// This size is well below the limit for a response between nodes.
    private static final int MAX_BATCH_BYTES = 4 << 20;
    private static final Duration SAVE_RETRY = Duration.ofSeconds(2);

    private final Disk disk;
    private final InstantSource clock;
    private final String run;
    private final Duration replicationTimeout;
    private final ChangeLog log = new ChangeLog();
    private final Map<String, ReplicatedMap<?>> maps = new ConcurrentSkipListMap<>();
    private final Map<NodeId, Instant> caughtUp = new ConcurrentHashMap<>();
    private volatile BooleanSupplier isGateway = () -> true;
    private volatile Optional<Conflicts> conflicts = Optional.empty();
    private volatile boolean receiving;
    private final Loop saver = Loop.onDemand("store-saver", Duration.ZERO, this::retrySave);

    /// @param run an ID for this process, which must be unique across all nodes and restarts
    public ReplicatedStore(Disk disk, InstantSource clock, String run, Duration replicationTimeout) {
        this.disk = disk;
        this.clock = clock;
        this.run = run;
        this.replicationTimeout = replicationTimeout;
    }

    /// @param directory the store's directory, which is created at the first change
    public static ReplicatedStore open(Path directory, InstantSource clock) {
        String run = RandomBytes.hex(8);
        return new ReplicatedStore(new DirectoryDisk(directory), clock, run, REPLICATION_TIMEOUT);
    }

    /// Reads the records of this type from disk. Each type can be opened once.
    public <V> ReplicatedMap<V> map(RecordType<V> type) throws IOException {
        if (receiving) throw new IllegalStateException(type.name() + " must be opened before replication starts");
        if (maps.containsKey(type.name())) throw new IllegalStateException(type.name() + " is already open");
        ReplicatedMap<V> map = new ReplicatedMap<>(this, type, new RecordFile<>(disk, type));
        maps.put(type.name(), map);
        return map;
    }

    /// Makes write access depend on this node's role. Until this is called, the node may write all record types.
    public void joinCluster(BooleanSupplier thisNodeIsGateway) {
        isGateway = thisNodeIsGateway;
    }

    /// Returns the digests of the records that the follower may read, unless this process issued its cursor.
    /// The follower passes them to [#compare], and the result to [#changesFor].
    public Optional<StoreSummary> summaryFor(NodeId follower, boolean gateway, Cursor after) {
        if (after.run().equals(issuer(gateway))) return Optional.empty();
        Set<String> readable = readableBy(gateway);
        log.acknowledge(follower, readable, 0);
        // The position is read first, so a change that the digests miss comes later in the log.
        Cursor upTo = new Cursor(issuer(gateway), log.end());
        Map<String, BucketDigests> digests = new HashMap<>();
        maps.forEach((name, map) -> {
            int size = map.all().size();
            if (size > 0 && readable.contains(name))
                digests.put(name, map.digests(gateway, BucketDigests.bucketsFor(size)));
        });
        return Optional.of(new StoreSummary(upTo, digests));
    }

    /// Returns the records of another node that this node already has, or that [#receive] would ignore.
    public KnownRecords compare(StoreSummary summary, boolean fromGateway) {
        Map<String, BucketSet> known = new HashMap<>();
        summary.types().forEach((name, theirs) -> {
            ReplicatedMap<?> map = maps.get(name);
            if (map == null || !map.type().writers().includes(fromGateway)) known.put(name, BucketSet.ALL);
            else known.put(name, map.digests(true, theirs.buckets()).sharedWith(theirs));
        });
        return new KnownRecords(summary.upTo(), known);
    }

    /// Returns the changes after the cursor that the polling node (`follower`) may read. Waits up to `timeout` if
    /// there are none.
    public Batch<Change> changesFor(NodeId follower, boolean gateway, Cursor after, Duration timeout)
            throws InterruptedException {
        return changesFor(follower, gateway, after, KnownRecords.NONE, timeout);
    }

    /// @param known the records to leave out
    public Batch<Change> changesFor(
            NodeId follower, boolean gateway, Cursor after, KnownRecords known, Duration timeout)
            throws InterruptedException {
        Set<String> readable = readableBy(gateway);
        String issuer = issuer(gateway);
        long position = after.run().equals(issuer) ? after.position() : 0;
        KnownRecords skipped = known.after(new Cursor(issuer, position));
        log.acknowledge(follower, readable, position);
        ChangeLog.Page page = log.after(position, readable, skipped, MAX_BATCH_RECORDS, timeout);
        List<Change> changes = toSend(page, gateway);
        while (changes.size() > 1 && Json.bytes(changes).length > MAX_BATCH_BYTES) {
            page = log.after(position, readable, skipped, changes.size() / 2, Duration.ZERO);
            changes = toSend(page, gateway);
        }
        return new Batch<>(new Cursor(issuer, page.position()), changes);
    }

    private Set<String> readableBy(boolean gateway) {
        return maps.values().stream()
                .map(ReplicatedMap::type)
                .filter(type -> type.readers().includes(gateway))
                .map(RecordType::name)
                .collect(Collectors.toSet());
    }

    /// Agents get different cursors, so that an agent that becomes a gateway reads everything again, including
    /// the secrets.
    private String issuer(boolean gateway) {
        return gateway ? run : run + "-agent";
    }

    private List<Change> toSend(ChangeLog.Page page, boolean gateway) {
        return page.entries().stream()
                .flatMap(entry -> Objects.requireNonNull(maps.get(entry.type())).toSend(entry.key(), gateway).stream())
                .toList();
    }

    /// Merges another node's changes. A change is ignored if the sender may not write its record type, or if the
    /// type belongs to a later Carrel version.
    public void receive(List<Change> changes, boolean fromGateway) {
        receiving = true;
        List<ReplicatedMap<?>> ordered = new ArrayList<>();
        for (ReplicatedMap<?> map : maps.values())
            ordered.add(Conflicts.isMergedFirst(map.type().name()) ? 0 : ordered.size(), map);
        for (ReplicatedMap<?> map : ordered) {
            List<Change> ofType = changes.stream()
                    .filter(change -> map.type().name().equals(change.type()))
                    .toList();
            if (!ofType.isEmpty() && map.type().writers().includes(fromGateway)) map.receive(ofType);
        }
    }

    /// Records that the node has no further changes for this node.
    public void recordCaughtUp(NodeId node) {
        caughtUp.put(node, now());
    }

    /// Returns when this node last had all of the node's changes, or `Instant.EPOCH` if it never had them.
    public Instant lastCaughtUp(NodeId node) {
        return caughtUp.getOrDefault(node, Instant.EPOCH);
    }

    /// A record that has changed.
    public record Key(ReplicatedMap<?> map, String key) {}

    /// Returns the keys of the records in the given maps that changed after the cursor. Waits up to `timeout` if
    /// there are none. This method is for callers on this node.
    public Batch<Key> changedKeys(List<ReplicatedMap<?>> of, Cursor after, int maxKeys, Duration timeout)
            throws InterruptedException {
        ChangeLog.Page page = log.after(positionOf(after), namesOf(of), KnownRecords.NONE, maxKeys, timeout);
        List<Key> keys = page.entries().stream()
                .map(entry -> new Key(Objects.requireNonNull(maps.get(entry.type())), entry.key()))
                .toList();
        return new Batch<>(new Cursor(run, page.position()), keys);
    }

    /// Records how far another node has read, so that [ReplicatedMap#awaitReplication] waits for that node too.
    /// Call this method when you send a node the results of [#changedKeys].
    public void acknowledge(NodeId follower, List<ReplicatedMap<?>> of, Cursor upTo) {
        log.acknowledge(follower, namesOf(of), positionOf(upTo));
    }

    private long positionOf(Cursor cursor) {
        return cursor.run().equals(run) ? cursor.position() : 0;
    }

    private static Set<String> namesOf(List<ReplicatedMap<?>> maps) {
        return maps.stream().map(map -> map.type().name()).collect(Collectors.toSet());
    }

    /// Writes the records that exist only in memory because the disk was full.
    /// @return whether every record is on disk now
    public boolean save() {
        boolean saved = true;
        for (ReplicatedMap<?> map : maps.values()) saved &= map.save();
        return saved;
    }

    void saveLater() {
        saver.request();
    }

    private boolean retrySave() throws InterruptedException {
        Thread.sleep(SAVE_RETRY);
        return !saver.isClosed() && !save();
    }

    @Override
    public List<Alert> activeAlerts() {
        return maps.values().stream().flatMap(map -> map.problems().stream()).toList();
    }

    void awaitReplication(String type) throws InterruptedException {
        log.awaitFollowers(type, replicationTimeout);
    }

    void reportTo(Conflicts watcher) {
        conflicts = Optional.of(watcher);
    }

    Optional<Conflicts> conflicts() {
        return conflicts.filter(_ -> isGateway());
    }

    Stream<ReplicatedMap<?>> maps() {
        return maps.values().stream();
    }

    ChangeLog log() {
        return log;
    }

    String run() {
        return run;
    }

    Instant now() {
        return clock.instant();
    }

    public boolean isGateway() {
        return isGateway.getAsBoolean();
    }

    @Override
    public void close() {
        saver.finish(Duration.ZERO);
        save();
    }
}
