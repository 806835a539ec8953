package org.carrel.feature.publishing.model;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Protects the versions of a pin that gateways wrote while they were out of contact. [VersionHistory] and
/// [KeptVersions] expire versions by number, so their merges drop the versions of the side that wrote fewer
/// (ADR 135). The component names are a storage format.
/// @param snapshots one snapshot, or several if gateways wrote concurrently and none has written since
public record PinWrites(Set<Snapshot> snapshots) {
    public static final PinWrites NONE = new PinWrites(Set.of());

    /// The newest versions that one gateway knew after a write.
    /// @param seen a version vector, by the gateways' names
    /// @param contested the IDs of those `versions` that existed when concurrent snapshots met
    public record Snapshot(Map<String, Long> seen, List<KeptVersion> versions, Set<Integer> contested) {
        public Snapshot {
            seen = Map.copyOf(seen);
            versions = List.copyOf(versions);
            contested = Set.copyOf(contested);
        }

        private boolean replaces(Snapshot other) {
            return !seen.equals(other.seen)
                    && other.seen.entrySet().stream()
                            .allMatch(it -> seen.getOrDefault(it.getKey(), 0L) >= it.getValue());
        }
    }

    public PinWrites {
        snapshots = Set.copyOf(snapshots);
    }

    /// Returns the versions that must stay, whatever their numbers are. Without a conflict, there are none.
    public List<KeptVersion> contested() {
        return snapshots.stream()
                .flatMap(snapshot -> snapshot.versions().stream()
                        .filter(it -> snapshots.size() > 1
                                || snapshot.contested().contains(it.version().id())))
                .toList();
    }

    /// Replaces all snapshots with one of the `count` versions that went live last.
    /// @param history includes the [#contested] versions, unless they were deleted
    public PinWrites keeping(int count, VersionHistory history, String gateway, Instant now) {
        List<KeptVersion> newest = history.built()
                .flatMap(it -> KeptVersion.of(history, it).stream())
                .sorted(Comparator.comparing(KeptVersion::activation, Deployment.NEWEST_FIRST))
                .limit(count)
                .toList();
        if (snapshots.size() == 1 && snapshots.iterator().next().versions().equals(newest)) return this;
        Set<Integer> ids = idsOf(contested());
        ids.retainAll(idsOf(newest));
        Map<String, Long> seen = new HashMap<>();
        for (Snapshot snapshot : snapshots)
            snapshot.seen().forEach((name, counter) -> seen.merge(name, counter, Math::max));
        // The time keeps a gateway that was restored from a backup from repeating a counter.
        seen.put(gateway, Math.max(seen.getOrDefault(gateway, 0L) + 1, now.toEpochMilli()));
        return new PinWrites(Set.of(new Snapshot(seen, newest, ids)));
    }

    private static Set<Integer> idsOf(List<KeptVersion> versions) {
        return versions.stream().map(it -> it.version().id()).collect(Collectors.toCollection(HashSet::new));
    }

    public PinWrites merged(PinWrites other) {
        Set<Snapshot> all = new HashSet<>(snapshots);
        all.addAll(other.snapshots);
        return new PinWrites(all.stream()
                .filter(snapshot -> all.stream().noneMatch(it -> it.replaces(snapshot)))
                .collect(Collectors.toSet()));
    }
}
