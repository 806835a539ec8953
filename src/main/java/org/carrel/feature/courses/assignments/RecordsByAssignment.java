package org.carrel.feature.courses.assignments;

import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.carrel.cluster.store.ReplicatedMap;

/// Finds an assignment's records without reading all others. Each key starts with the assignment's ID and a slash.
final class RecordsByAssignment<V> {
    private final ReplicatedMap<V> records;
    private final ConcurrentSkipListSet<String> keys = new ConcurrentSkipListSet<>();

    RecordsByAssignment(ReplicatedMap<V> records) {
        this.records = records;
        records.subscribe((key, _) -> keys.add(key));
    }

    Stream<V> of(Assignment assignment) {
        return keysOf(assignment).flatMap(key -> records.get(key).stream());
    }

    Stream<String> keysOf(Assignment assignment) {
        // The digit 0 is the character after the slash.
        return keys.subSet(assignment.id() + "/", assignment.id() + "0").stream();
    }
}
