package org.carrel.cluster.store;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.replication.Dependent;

/// The keys of one map's [Dependent] records by owner, so that a deletion need not search all records. Reading takes
/// no lock, because the reader holds the lock of another map.
final class DependentKeys {
    private final Map<String, Set<String>> byOwner = new ConcurrentHashMap<>();

    void add(String key, Object value) {
        if (!(value instanceof Dependent dependent)) return;
        for (String id : dependent.ownerIds(key))
            byOwner.computeIfAbsent(id, _ -> ConcurrentHashMap.newKeySet(1)).add(key);
    }

    void remove(String key, Object value) {
        if (!(value instanceof Dependent dependent)) return;
        for (String id : dependent.ownerIds(key))
            byOwner.computeIfPresent(id, (_, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
    }

    Set<String> of(String ownerId) {
        return byOwner.getOrDefault(ownerId, Set.of());
    }
}
