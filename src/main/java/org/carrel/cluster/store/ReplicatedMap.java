package org.carrel.cluster.store;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.SizeWarning;
import org.carrel.base.json.Json;
import org.carrel.domain.replication.Dependent;
import org.carrel.domain.replication.Edited;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All replicated records of one type, by key. Reading never blocks. Writing waits for the disk, but not for other
/// nodes.
///
/// Every change is merged into the existing record, so a record never goes back to an earlier state. Records cannot be
/// deleted, because other nodes would send them again. Instead, give the record a deletion marker that wins every
/// merge.
public final class ReplicatedMap<V> {
    private static final Logger log = LoggerFactory.getLogger(ReplicatedMap.class);

    private final ReplicatedStore store;
    private final RecordType<V> type;
    private final RecordFile<V> file;
    private final Map<String, V> records = new ConcurrentHashMap<>();
    private final List<BiConsumer<String, V>> listeners = new CopyOnWriteArrayList<>();
    private final DependentKeys dependents = new DependentKeys();
    private final DigestCache digestCache = new DigestCache();
    private final List<AlertSource> lowerLimits = new CopyOnWriteArrayList<>();
    private volatile long version;
    private long forgotten;

    ReplicatedMap(ReplicatedStore store, RecordType<V> type, RecordFile<V> file) throws IOException {
        this.store = store;
        this.type = type;
        this.file = file;
        Map<String, V> stored = file.read();
        stored.values().removeIf(this::isExpired);
        publish(stored);
    }

    public Optional<V> get(String key) {
        return Optional.ofNullable(records.get(key));
    }

    /// A read-only view that follows later changes. It may still contain records that have expired.
    public Map<String, V> all() {
        return Collections.unmodifiableMap(records);
    }

    /// Returns a counter that increases with every change, after the listeners have been notified.
    public long version() {
        return version;
    }

    /// Returns the ID that identifies this process as a writer in the mergeable fields of `domain.replication`.
    public String writer() {
        return store.run();
    }

    public Instant now() {
        return store.now();
    }

    /// Calls the listener for every existing record, and then for every local or remote change.
    /// @param listener runs under this map's lock, so it must be quick and must not change this map
    public synchronized void subscribe(BiConsumer<String, V> listener) {
        records.forEach(listener);
        listeners.add(listener);
    }

    /// Adds a warning for a limit that the caller enforces on some of the records, such as the valid tokens.
    /// The limit on all records needs no such call.
    public void warnNear(String name, int limit, IntSupplier count) {
        lowerLimits.add(() -> SizeWarning.ofCluster(name, count.getAsInt(), limit));
    }

    /// Changes a record, but only if the change can be saved. Use this method to create records and to grant
    /// rights.
    /// @param change computes the new record from the current one, under this map's lock
    /// @return the record after the change
    /// @throws IOException if the disk is full or the store refuses the change ([WriteRefused]). The record is then
    ///     unchanged
    public synchronized V update(String key, Function<Optional<V>, V> change) throws IOException {
        V next = prepare(key, change);
        if (!next.equals(records.get(key))) {
            file.append(Map.of(key, next));
            publish(Map.of(key, next));
            compactIfDue();
        }
        return next;
    }

    /// Changes a record even if the disk is full. Use this method to take rights away. The change takes effect, is
    /// sent to the other nodes, and is saved as soon as the disk has room.
    public synchronized V enforce(String key, Function<Optional<V>, V> change) throws WriteRefused {
        V next = prepare(key, change);
        if (!next.equals(records.get(key))) publishAndSave(Map.of(key, next));
        return next;
    }

    private V prepare(String key, Function<Optional<V>, V> change) throws WriteRefused {
        if (!type.writers().mayWriteLocally(store.isGateway()))
            throw new WriteRefused("only a gateway can change " + type.name()
                    + ", and this node is not a gateway; repeat the request on a gateway");
        Optional<V> known = get(key);
        if (known.isEmpty() && !hasRoom(type.maxRecords()))
            throw new WriteRefused("the cluster has reached its limit of " + type.maxRecords() + " " + type.name());
        V changed = change.apply(known);
        if (!type.isValid().test(key, changed)) throw new IllegalArgumentException("invalid record in " + type.name());
        if (known.isEmpty()) return changed;
        V next = type.merge().apply(known.get(), changed);
        if (known.get() instanceof Edited before && !before.wasDeleted() && ((Edited) next).wasDeleted())
            store.conflicts().ifPresent(conflicts -> conflicts.recordDeletion(type.name(), key, before));
        return next;
    }

    /// Merges records that were written elsewhere, such as by an earlier version. The caller must have checked that
    /// the source may write them. Like [#enforce], this takes effect even if the disk is full.
    public synchronized void merge(Map<String, V> received) {
        Map<String, V> changed = new LinkedHashMap<>();
        received.forEach((key, value) -> {
            V known = records.get(key);
            if (value.equals(known) || isExpired(value)) return;
            if (!type.isValid().test(key, value)) log.warn("ignored an invalid record type={}", type.name());
            // Allow twice the limit, because both sides of a partition may fill the map and must still converge.
            else if (known == null && !hasRoom(2 * type.maxRecords() - changed.size()))
                log.error("ignored a record because the store is full type={}", type.name());
            else changed.put(key, known == null ? value : mergeAndReport(key, known, value));
        });
        changed.entrySet().removeIf(each -> each.getValue().equals(records.get(each.getKey())));
        if (!changed.isEmpty()) publishAndSave(changed);
    }

    private V mergeAndReport(String key, V known, V received) {
        V merged = type.merge().apply(known, received);
        if (merged instanceof Edited result)
            store.conflicts().ifPresent(conflicts -> {
                conflicts.compare(type.name(), key, (Edited) known, (Edited) received, result);
                conflicts.compare(type.name(), key, (Edited) received, (Edited) known, result);
            });
        return merged;
    }

    /// Drops the matching records from this node only. Other nodes may send them again, so use this method only for
    /// records that no longer have any effect.
    public synchronized void forget(BiPredicate<String, V> irrelevant) {
        records.forEach((key, value) -> {
            if (!irrelevant.test(key, value)) return;
            records.remove(key);
            forgotten++;
            dependents.remove(key, value);
            store.log().remove(type.name(), key);
        });
    }

    /// Waits until the other nodes have merged this map's changes, so that a user's next request can go to any
    /// node. This takes a few milliseconds, or up to a second if a node has just failed. An interrupt ends the wait
    /// and leaves the thread's interrupt status set.
    public void awaitReplication() {
        // The caller may have read a change that another thread has not yet added to the log.
        awaitCurrentWrite();
        try {
            store.awaitReplication(type.name());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void awaitCurrentWrite() {
        // Writers hold this lock until their changes are in the log.
    }

    private boolean hasRoom(int limit) {
        if (records.size() >= limit) forget((_, value) -> isExpired(value));
        return records.size() < limit;
    }

    private boolean isExpired(V value) {
        return isExpiredAt(store.now(), value);
    }

    private boolean isExpiredAt(Instant now, V value) {
        return !now.isBefore(type.keepUntil().apply(value));
    }

    private void publish(Map<String, V> changed) {
        changed.forEach((key, value) -> {
            if (records.put(key, value) == null) dependents.add(key, value);
            listeners.forEach(listener -> listener.accept(key, value));
            store.log().changed(type.name(), key);
        });
        version++;
    }

    private void publishAndSave(Map<String, V> changed) {
        publish(changed);
        try {
            file.append(changed);
            compactIfDue();
        } catch (IOException failed) {
            file.markUnsaved(failed);
            store.saveLater();
        }
    }

    private void compactIfDue() {
        if (file.isMostlyObsolete(records.size())) compact();
    }

    /// Rewrites the file without the earlier states of the records, for example to erase a secret that was removed.
    /// @return whether that succeeded
    public synchronized boolean compact() {
        if (file.isEmpty()) return true;
        forget((_, value) -> isExpired(value));
        try {
            file.rewrite(records);
            return true;
        } catch (IOException failed) {
            log.debug("could not compact one of the store's files type={}", type.name(), failed);
            return false;
        }
    }

    /// @return whether every record is on disk now
    synchronized boolean save() {
        try {
            if (!file.isSaved()) file.rewrite(records);
        } catch (IOException failed) {
            file.markUnsaved(failed);
        }
        return file.isSaved();
    }

    /// Returns the records, by key, that lose their effect when the record with this ID is deleted.
    Map<String, Dependent> dependentsOf(String id) {
        Map<String, Dependent> found = new HashMap<>();
        for (String key : dependents.of(id))
            get(key).filter(value -> !isExpired(value)).ifPresent(value -> found.put(key, (Dependent) value));
        return found;
    }

    RecordType<V> type() {
        return type;
    }

    List<Alert> problems() {
        List<Alert> problems = new ArrayList<>(file.problems());
        problems.addAll(sizeWarning());
        for (AlertSource limit : lowerLimits) problems.addAll(limit.activeAlerts());
        return problems;
    }

    private List<Alert> sizeWarning() {
        // A type with a single record is always full.
        if (type.maxRecords() == 1 || !SizeWarning.isNear(records.size(), type.maxRecords())) return List.of();
        // Expired records are dropped when their room is needed.
        long lasting = records.values().stream().filter(it -> !isExpired(it)).count();
        return SizeWarning.ofCluster(type.name(), lasting, type.maxRecords());
    }

    Optional<Change> toSend(String key, boolean toGateway) {
        return get(key).filter(value -> !isExpired(value))
                .map(value -> new Change(type.name(), key, Json.tree(asSent(value, toGateway))));
    }

    private V asSent(V value, boolean toGateway) {
        return toGateway ? value : type.forAgents().apply(value);
    }

    /// Returns digests that include every change that is already in the log. Writers do not wait for them.
    BucketDigests digests(boolean toGateway, int buckets) {
        long revision = revision();
        Instant now = store.now();
        long expired =
                records.values().stream().filter(it -> isExpiredAt(now, it)).count();
        return digestCache.get(new DigestCache.State(revision, expired), toGateway, buckets, () -> {
            Map<String, V> values = new HashMap<>();
            records.forEach((key, value) -> {
                if (!isExpiredAt(now, value)) values.put(key, asSent(value, toGateway));
            });
            return BucketDigests.of(values, buckets);
        });
    }

    /// Takes the lock, because a writer adds its change to the log before it increments the version.
    private synchronized long revision() {
        return version + forgotten;
    }

    void receive(List<Change> changes) {
        Map<String, V> received = new LinkedHashMap<>();
        for (Change change : changes)
            try {
                received.merge(change.key(), Json.readResponse(change.value(), type.json()), type.merge());
            } catch (IOException _) {
                // The parser's message is left out because it may quote a secret.
                log.warn("ignored an unreadable record from another node type={}", type.name());
            }
        if (type.prunes()) received.forEach(this::resendIfSenderIsBehind);
        merge(received);
    }

    private synchronized void resendIfSenderIsBehind(String key, V received) {
        V known = records.get(key);
        if (known != null && !type.merge().apply(received, known).equals(received))
            store.log().changed(type.name(), key);
    }
}
