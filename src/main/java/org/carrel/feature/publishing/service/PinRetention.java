package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.carrel.cluster.content.SharedContent;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.DeletedVersions;
import org.carrel.feature.publishing.model.KeptVersions;
import org.carrel.feature.publishing.model.Option;
import org.carrel.feature.publishing.model.PinWrites;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.VersionHistory;

/// Decides which versions of pins are kept: the newest ones, and those that published items need (ADR 115).
public final class PinRetention {
    private static final RecordType<KeptVersions> TYPE = RecordType.of(
                    "kept-pin-versions", KeptVersions.class, KeptVersions::merged, PublishedAppStore.MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES);
    private static final RecordType<DeletedVersions> RETIRED = RecordType.of(
                    "retired-pin-versions",
                    DeletedVersions.class,
                    DeletedVersions::merged,
                    PublishedAppStore.MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES);
    private static final RecordType<PinWrites> WRITES = RecordType.of(
                    "pin-writes", PinWrites.class, PinWrites::merged, PublishedAppStore.MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES);
    /// The clients also read this file to search for pins and before they write.
    private static final String METADATA = "/data.txt";

    private final PublishedAppStore store;
    private final ItemOptions options;
    private final PerAppRecords<KeptVersions> newest;
    private final PerAppRecords<PinWrites> writes;
    private final PerAppRecords<DeletedVersions> retired;
    private final PinUses uses;
    private final NamedVersions named;

    public PinRetention(PublishedAppStore store, ReplicatedStore records, ItemOptions options, SharedContent archives)
            throws IOException {
        this.store = store;
        this.options = options;
        newest = store.attach(records.map(TYPE), (app, kept) -> kept.applyTo(app));
        writes = store.attach(records.map(WRITES), (app, written) -> app.withKept(written.contested()));
        retired = store.attach(records.map(RETIRED), (app, versions) -> versions.removeFrom(app));
        // The uses come last, because they restore expired and retired versions.
        uses = new PinUses(store, records.map(PinUses.TYPE));
        named = new NamedVersions(archives);
    }

    /// Notes that a version of an item reads a file. Files that do not belong to a pin are ignored.
    void recordRead(String item, int itemVersion, PublishedApp pin, AppVersion version, String path) {
        uses.keep(pin, version, item, itemVersion, path.equals(METADATA) ? "metadata" : "data");
    }

    /// Notes a read with a user's key for every item that has this key in a variable. The user may read the
    /// newest data with the same key, so a read of the live version does not release an older version.
    void recordReadWithKey(SecretValue key, PublishedApp pin, AppVersion version, String path) {
        if (!pin.isPin() || path.equals(METADATA)) return;
        String purpose = pin.history().live().equals(Optional.of(version)) ? "key-live" : "key-older";
        for (PublishedApp item : store.all())
            if (item.variables().values().containsValue(key))
                item.defaultVersion().ifPresent(code -> uses.keep(pin, version, item.guid(), code.id(), purpose));
    }

    /// Copies the versions to keep out of the pin's record. Call this method before and after a deployment ends.
    void update(String guid, NodeName gateway) throws PublishRefusal, InterruptedException {
        Optional<PublishedApp> pin = store.find(guid).filter(PublishedApp::isPin);
        if (pin.isEmpty()) return;
        keepNamedVersions(pin.get());
        OptionalInt chosen = options.number(guid, Option.KEPT_VERSIONS);
        int count = chosen.orElse(VersionHistory.VERSIONS_KEPT);
        VersionHistory history = pin.get().history();
        if (chosen.isPresent() || newest.get(guid).isPresent())
            newest.enforce(guid, known -> known.orElse(KeptVersions.NONE).keeping(count, history));
        Instant now = writes.map().now();
        writes.enforce(guid, known -> {
            // A snapshot may have arrived meanwhile, and must not be replaced without its versions.
            VersionHistory current = store.find(guid).map(PublishedApp::history).orElse(history);
            return known.orElse(PinWrites.NONE).keeping(count, current, gateway.value(), now);
        });
    }

    /// Reads do not show every need: an item with a user's key reads as that user, and an item may need two versions.
    private void keepNamedVersions(PublishedApp pin) throws InterruptedException {
        Set<String> readers = uses.itemsThatUse(pin);
        for (PublishedApp item : store.all()) {
            if (!readers.contains(item.guid()) && !item.variables().values().containsKey("CONNECT_API_KEY")) continue;
            for (AppVersion code : item.history().built().toList()) {
                for (int id : named.in(code.bundle())) keepIfStored(pin, id, item, code, "named-" + id);
                item.variables().values().forEach((name, value) -> {
                    // A new value releases the versions of the old one.
                    List<Integer> ids = NamedVersions.inVariable(value);
                    for (int i = 0; i < ids.size(); i++)
                        keepIfStored(pin, ids.get(i), item, code, "variable-" + name.hashCode() + "-" + i);
                });
            }
        }
    }

    private void keepIfStored(PublishedApp pin, int id, PublishedApp item, AppVersion code, String purpose) {
        pin.history().version(id).ifPresent(it -> uses.keep(pin, it, item.guid(), code.id(), purpose));
    }

    /// Deletes a version for an item. The version stays for as long as another item needs it.
    void retire(PublishedApp pin, AppVersion version, String item) throws PublishRefusal, InterruptedException {
        keepNamedVersions(pin);
        DeletedVersions all = retired.enforce(pin.guid(), _ -> DeletedVersions.of(version));
        uses.release(pin, version, item::equals);
        deleteCopies(pin, version, all);
    }

    boolean isRetired(PublishedApp pin, AppVersion version) {
        return retired.get(pin.guid()).filter(it -> it.mayInclude(version)).isPresent();
    }

    void release(PublishedApp pin, AppVersion deleted, DeletedVersions all) throws PublishRefusal {
        uses.release(pin, deleted, _ -> true);
        // Only the copies remember a deletion for as long as the version exists.
        newest.enforce(
                pin.guid(),
                known -> known.orElseGet(() -> KeptVersions.NONE.keeping(KeptVersions.MAX_VERSIONS, pin.history())));
        deleteCopies(pin, deleted, all);
    }

    /// @param all may include deletions through gateways with 0.10.0, which do not know the copies. COMPAT(0.10.0)
    private void deleteCopies(PublishedApp pin, AppVersion deleted, DeletedVersions all) throws PublishRefusal {
        if (newest.get(pin.guid()).isPresent())
            newest.enforce(
                    pin.guid(),
                    known -> known.orElse(KeptVersions.NONE).without(all).without(DeletedVersions.of(deleted)));
    }

    /// Call this method on every node after an app has changed.
    public void tidy() {
        uses.tidy();
    }
}
