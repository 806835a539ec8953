package org.carrel.feature.publishing.service;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.replication.Latest;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.KeptVersion;
import org.carrel.feature.publishing.model.PinUse;
import org.carrel.feature.publishing.model.PublishedApp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the versions of pins that published items need (ADR 115). Each version of an item has its own records, so
/// that a draft or a failed deployment cannot release the data of the live version.
final class PinUses {
    static final RecordType<PinUse> TYPE = RecordType.of(
                    "pin-uses", PinUse.class, PinUse::merged, PublishedAppStore.MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES);

    /// A record can reach a node before the item's version does.
    private static final Duration UNKNOWN_VERSION_TIMEOUT = Duration.ofHours(1);
    private static final Logger log = LoggerFactory.getLogger(PinUses.class);

    private final PublishedAppStore store;
    private final ReplicatedMap<PinUse> records;
    /// The records by the pin's GUID, and then by their key.
    private final Map<String, Map<String, PinUse>> byPin = new ConcurrentHashMap<>();
    private final Map<String, Instant> receivedAt = new ConcurrentHashMap<>();

    PinUses(PublishedAppStore store, ReplicatedMap<PinUse> records) {
        this.store = store;
        this.records = records;
        store.adjust(app -> app.withKept(of(app.guid()).values().stream()
                .flatMap(it -> it.needed().value().stream())
                .toList()));
        records.subscribe((key, use) -> {
            byPin.computeIfAbsent(use.pin(), _ -> new ConcurrentHashMap<>()).put(key, use);
            receivedAt.put(key, records.now());
            store.signalChange();
        });
    }

    /// Keeps a version instead of the one that the item's version last needed for the same purpose.
    void keep(PublishedApp pin, AppVersion version, String item, int itemVersion, String purpose) {
        String key = pin.guid() + "/" + item + "/" + itemVersion + "/" + purpose;
        Optional<KeptVersion> copy = KeptVersion.of(pin.history(), version);
        if (copy.isPresent() && records.get(key).filter(it -> it.needs(version)).isEmpty())
            set(key, new PinUse(pin.guid(), item, itemVersion, Latest.initial(Optional.empty())), copy);
    }

    Set<String> itemsThatUse(PublishedApp pin) {
        return of(pin.guid()).values().stream().map(PinUse::item).collect(Collectors.toSet());
    }

    void release(PublishedApp pin, AppVersion version, Predicate<String> forItem) {
        of(pin.guid()).forEach((key, use) -> {
            if (use.needs(version) && forItem.test(use.item())) set(key, use, Optional.empty());
        });
        records.awaitReplication();
    }

    private void set(String key, PinUse initial, Optional<KeptVersion> needed) {
        try {
            records.enforce(key, known -> known.orElse(initial).needing(needed, records.now(), records.writer()));
        } catch (WriteRefused refused) {
            log.warn("could not record the use of a pin key={} cause=\"{}\"", key, refused.getMessage());
        }
    }

    /// Drops the records of deleted pins and items, and of the versions that items no longer have.
    void tidy() {
        Map<String, PublishedApp> apps = store.byGuid();
        if (records.all().entrySet().stream().noneMatch(it -> isObsolete(it.getKey(), it.getValue(), apps))) return;
        records.forget((key, use) -> {
            if (!isObsolete(key, use, apps)) return false;
            of(use.pin()).remove(key);
            byPin.remove(use.pin(), Map.of());
            receivedAt.remove(key);
            return true;
        });
        records.compact();
        store.signalChange();
    }

    private boolean isObsolete(String key, PinUse use, Map<String, PublishedApp> apps) {
        PublishedApp pin = apps.get(use.pin());
        PublishedApp item = apps.get(use.item());
        if (pin == null || item == null) return false;
        if (pin.deleted() || item.deleted()) return true;
        Instant now = records.now();
        return item.history().version(use.itemVersion()).isEmpty()
                && receivedAt
                        .getOrDefault(key, now)
                        .plus(UNKNOWN_VERSION_TIMEOUT)
                        .isBefore(now);
    }

    private Map<String, PinUse> of(String pin) {
        return byPin.getOrDefault(pin, Map.of());
    }
}
