package org.carrel.cluster.store;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.domain.replication.Dependent;
import org.carrel.domain.replication.Edited;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.replication.Right;
import org.carrel.domain.replication.SeenChanges;
import org.jspecify.annotations.Nullable;

/// Reports the changes that lost against a concurrent change. A merge is seen only once, and possibly by one gateway
/// only, so conflicts are themselves replicated records. They contain no values, which may be secret.
public final class Conflicts implements AlertSource {
    static final Duration RETENTION = Duration.ofDays(3);
    private static final int MAX_RECORDS = 1_000;
    private static final RecordType<Conflict> TYPE = RecordType.of(
                    "conflicts",
                    Conflict.class,
                    BinaryOperator.maxBy(
                            Comparator.comparingLong(Conflict::winner).thenComparing(Conflict::expires)),
                    MAX_RECORDS)
            .keptUntil(Conflict::expires);
    /// A change that arrives later than this after a deletion is not reported.
    private static final Duration DELETION_RETENTION = Duration.ofDays(30);

    private static final int MAX_DELETIONS = 100_000;
    private static final RecordType<Deletion> DELETIONS = RecordType.of(
                    "deletions", Deletion.class, Deletion::merged, MAX_DELETIONS)
            .keptUntil(Deletion::expires);
    private static final AlertType DISCARDED = AlertType.warning(
                    "conflict.discarded",
                    "two gateways changed `{field}` of {name} while they were out of contact, and one change was discarded",
                    "check the current value with its owner, and change it if it is wrong. This alert ends with the"
                            + " next change, or after three days")
            .per("field", "name")
            .clusterWide();
    private static final AlertType OVERRIDDEN = AlertType.warning(
                    "conflict.overridden",
                    "a change to `{field}` of {name} was discarded, because a revocation or deletion on a gateway that"
                            + " was out of contact has priority",
                    "check with the owner whether the change is still wanted, and repeat it if so. This alert ends"
                            + " when the right is granted again, or after three days")
            .per("field", "name")
            .clusterWide();
    /// Stands for the revision of a revocation or deletion. COMPAT(0.17.0): No field has it, so 0.17.0 shows no alert
    /// for it.
    private static final long REMOVAL = Long.MAX_VALUE;

    /// @param winner the revision of the value that was kept, or `REMOVAL`
    record Conflict(String type, String key, String field, long winner, Instant expires) {}

    /// What a gateway had seen of a record that it deleted. A deleted record may drop its fields.
    /// @param dependents what it had seen of each [Dependent] record, by type and key. Null if the deletion of
    ///     another record with the same ID has already noted that
    record Deletion(
            SeenChanges seen, Instant expires, @Nullable Map<String, SeenChanges> dependents) {
        Deletion merged(Deletion other) {
            return new Deletion(
                    seen.merged(other.seen),
                    expires.isAfter(other.expires) ? expires : other.expires,
                    union(dependents, other.dependents));
        }

        private static @Nullable Map<String, SeenChanges> union(
                @Nullable Map<String, SeenChanges> one, @Nullable Map<String, SeenChanges> other) {
            if (one == null) return other;
            if (other == null) return one;
            Map<String, SeenChanges> both = new HashMap<>(one);
            other.forEach((key, changes) -> both.merge(key, changes, SeenChanges::merged));
            return both;
        }
    }

    private record StoredDependent(String type, String key, Dependent value) {
        String typeAndKey() {
            return type + " " + key;
        }
    }

    private final ReplicatedStore store;
    private final ReplicatedMap<Conflict> conflicts;
    private final ReplicatedMap<Deletion> deletions;

    private Conflicts(ReplicatedStore store) throws IOException {
        this.store = store;
        conflicts = store.map(TYPE);
        deletions = store.map(DELETIONS);
    }

    public static Conflicts watch(ReplicatedStore store) throws IOException {
        Conflicts conflicts = new Conflicts(store);
        conflicts.deletions.subscribe(conflicts::compareDependents);
        store.reportTo(conflicts);
        return conflicts;
    }

    /// Returns whether a batch must start with this type, because its other records are compared with it.
    static boolean isMergedFirst(String type) {
        return type.equals(DELETIONS.name());
    }

    /// Call this before the deletion is published, so that other gateways receive this record first.
    void recordDeletion(String type, String key, Edited before) {
        // A user or an assignment has two records. When the second is deleted, the dependents may be gone.
        boolean isNoted = store.maps()
                .map(map -> map.type().name())
                .anyMatch(other ->
                        !other.equals(type) && deletions.get(other + " " + key).isPresent());
        Map<String, SeenChanges> dependents = isNoted
                ? null
                : dependentsOf(key)
                        .collect(Collectors.toMap(
                                StoredDependent::typeAndKey, it -> SeenChanges.of(it.value()), SeenChanges::merged));
        Deletion deletion = new Deletion(SeenChanges.of(before), store.now().plus(DELETION_RETENTION), dependents);
        deletions.merge(Map.of(type + " " + key, deletion));
    }

    /// Reports this gateway's changes to the dependents of a deleted record. It must happen as the note arrives,
    /// because the dependents may be erased as soon as the deletion itself arrives.
    private void compareDependents(String typeAndId, Deletion deletion) {
        Map<String, SeenChanges> seen = deletion.dependents();
        int space = typeAndId.indexOf(' ');
        if (seen == null || space < 0) return;
        String type = typeAndId.substring(0, space);
        String id = typeAndId.substring(space + 1);
        for (StoredDependent dependent : dependentsOf(id).toList()) {
            // A dependent that was deleted itself is compared with its own deletion.
            if (deletions.get(dependent.typeAndKey()).isPresent()) continue;
            SeenChanges known = seen.getOrDefault(dependent.typeAndKey(), SeenChanges.NONE);
            for (String field : known.unseenIn(dependent.value()))
                report(type, id, field + qualifier(dependent.key(), id), REMOVAL);
        }
    }

    /// Distinguishes the dependents of one record, such as the extensions of an assignment.
    private String qualifier(String key, String id) {
        return Stream.of(key.split("/", -1))
                .filter(part -> !part.equals(id))
                .map(part -> " for " + nameOfId(part))
                .collect(Collectors.joining());
    }

    private Stream<StoredDependent> dependentsOf(String id) {
        return store.maps()
                .flatMap(map -> map.dependentsOf(id).entrySet().stream()
                        .map(it -> new StoredDependent(map.type().name(), it.getKey(), it.getValue())));
    }

    /// Records each change in `input` that the merge with `other` has discarded.
    void compare(String type, String key, Edited input, Edited other, Edited merged) {
        if (!merged.wasDeleted()) compareFields(type, key, input, other, merged);
        else if (!input.wasDeleted())
            deletions.get(type + " " + key).stream()
                    .flatMap(deletion -> deletion.seen().unseenIn(input).stream())
                    .forEach(field -> report(type, key, field, REMOVAL));
    }

    private void compareFields(String type, String key, Edited input, Edited other, Edited merged) {
        Map<String, Latest<?>> winners = merged.editedFields();
        input.editedFields().forEach((field, loser) -> {
            Latest<?> winner = winners.get(field);
            if (winner != null && winner.discards(loser)) report(type, key, field, winner.revision());
        });
        Map<String, Right> others = other.editedRights();
        Map<String, Right> results = merged.editedRights();
        input.editedRights().forEach((field, right) -> {
            if (isRevoked(results, field)
                    && others.getOrDefault(field, Right.NEVER_GIVEN).lacksGrantOf(right))
                report(type, key, field, REMOVAL);
        });
    }

    private static boolean isRevoked(Map<String, Right> rights, String field) {
        Right right = rights.get(field);
        return right != null && !right.inForce();
    }

    private void report(String type, String key, String field, long winner) {
        Conflict conflict = new Conflict(type, key, field, winner, store.now().plus(RETENTION));
        conflicts.merge(Map.of(type + " " + key + " " + field, conflict));
    }

    @Override
    public List<Alert> activeAlerts() {
        return conflicts.all().values().stream()
                .filter(it -> store.now().isBefore(it.expires) && isUnchanged(it))
                .sorted(Comparator.comparing(Conflict::expires))
                .limit(MAX_ALERTS)
                .map(it ->
                        (it.winner == REMOVAL ? OVERRIDDEN : DISCARDED).with("field", it.field, "name", nameOf(it.key)))
                .toList();
    }

    private boolean isUnchanged(Conflict conflict) {
        return recordsOf(
                        conflict.key,
                        store.maps().filter(map -> map.type().name().equals(conflict.type)))
                .anyMatch(record -> isUnchanged(conflict, record));
    }

    private static boolean isUnchanged(Conflict conflict, Edited record) {
        if (conflict.winner == REMOVAL) return record.wasDeleted() || isRevoked(record.editedRights(), conflict.field);
        Latest<?> field = record.editedFields().get(conflict.field);
        return field != null && field.revision() == conflict.winner;
    }

    /// A key may consist of several IDs, such as those of an assignment and a student.
    private String nameOf(String key) {
        return Stream.of(key.split("/", -1)).map(this::nameOfId).collect(Collectors.joining("/"));
    }

    /// The name may be in a record of another type. For example, a schedule has the same key as its app.
    private String nameOfId(String id) {
        return recordsOf(id, store.maps())
                .map(Edited::displayName)
                .flatMap(Optional::stream)
                .findFirst()
                .orElse(id);
    }

    private static Stream<Edited> recordsOf(String key, Stream<ReplicatedMap<?>> maps) {
        return maps.flatMap(map -> map.get(key).stream())
                .filter(Edited.class::isInstance)
                .map(Edited.class::cast);
    }
}
