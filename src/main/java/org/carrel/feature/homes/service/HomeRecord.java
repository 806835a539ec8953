package org.carrel.feature.homes.service;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.store.BucketDigests;
import org.carrel.cluster.store.BucketSet;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.jspecify.annotations.Nullable;

/// The location of one home in the replicated store. The key is the user's name, as in the home's path.
/// @param account absent if the owner is not a person
public record HomeRecord(
        String node, long version, @Nullable String account) {
    /// The record type for home directory locations. Agents may write these records as well as gateways, because
    /// only the node that stores a directory knows its location first-hand.
    public static final RecordType<HomeRecord> TYPE = RecordType.of(
                    "homes", HomeRecord.class, HomeRecord::merge, HomeLocations.MAX_ENTRIES)
            .writtenBy(NodeGroup.ALL_NODES)
            .readBy(NodeGroup.ALL_NODES)
            .validIf(HomeRecord::isValid);

    public static HomeRecord of(Entry entry) {
        return new HomeRecord(
                entry.node().value(),
                entry.version(),
                entry.account().map(AccountId::value).orElse(null));
    }

    public Entry entry() {
        return new Entry(
                new NodeName(node), version, Optional.ofNullable(account).map(AccountId::new));
    }

    public static HomeLocations locations(Map<String, HomeRecord> records) {
        Map<Owner, Entry> entries = new HashMap<>();
        records.forEach((user, record) -> entries.put(Owner.parse(user), record.entry()));
        return new HomeLocations(entries);
    }

    static BucketDigests digests(HomeLocations locations) {
        return digests(locations, BucketDigests.bucketsFor(locations.entries().size()));
    }

    private static BucketDigests digests(HomeLocations locations, int buckets) {
        Map<String, HomeRecord> records = new HashMap<>();
        locations.entries().forEach((user, entry) -> records.put(user.value(), of(entry)));
        return BucketDigests.of(records, buckets);
    }

    /// Leaves out the locations that a node with these digests certainly has.
    static HomeLocations differing(HomeLocations locations, BucketDigests known) {
        BucketSet shared = digests(locations, known.buckets()).sharedWith(known);
        Map<Owner, Entry> entries = new HashMap<>(locations.entries());
        entries.keySet().removeIf(user -> shared.containsKey(user.value()));
        return new HomeLocations(entries);
    }

    private HomeRecord merge(HomeRecord other) {
        return of(entry().merge(other.entry()));
    }

    static boolean isValid(String user, HomeRecord record) {
        try {
            Owner.parse(user);
            return record.node != null && record.entry().version() > 0;
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }
}
