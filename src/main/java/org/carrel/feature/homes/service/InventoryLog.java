package org.carrel.feature.homes.service;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.base.RandomBytes;
import org.carrel.cluster.store.Cursor;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.ReplicaService.Changes;
import org.carrel.feature.homes.service.ReplicaService.Inventory;

/// Finds out whose entries in this node's inventory have changed since another node last asked (ADR 157).
///
/// The log compares each inventory with the previous one, so code that changes a replica need not report it.
final class InventoryLog {
    private String run = RandomBytes.hex(8);
    private long position;
    private Map<Owner, List<Object>> entries = Map.of();
    /// The position of each user's last change. It includes the users who have no entries anymore.
    private final Map<Owner, Long> changedAt = new HashMap<>();

    /// @param current the inventory, which the caller has just read
    /// @return the whole inventory if this log did not issue the cursor
    synchronized Changes changesSince(Cursor after, Inventory current) {
        advanceTo(current.entriesByUser());
        Cursor next = new Cursor(run, position);
        if (!run.equals(after.run())) return new Changes(current, Optional.empty(), next);
        Set<Owner> changed = changedAt.entrySet().stream()
                .filter(each -> each.getValue() > after.position())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        return new Changes(current.only(changed::contains), Optional.of(changed), next);
    }

    private void advanceTo(Map<Owner, List<Object>> current) {
        if (current.equals(entries)) return;
        position++;
        Set<Owner> users = new HashSet<>(entries.keySet());
        users.addAll(current.keySet());
        for (Owner user : users)
            if (!current.getOrDefault(user, List.of()).equals(entries.get(user))) changedAt.put(user, position);
        entries = current;
        if (changedAt.size() <= HomeLocations.MAX_ENTRIES) return;
        // Forgetting a removal is safe only if every caller gets the whole inventory again.
        changedAt.clear();
        run = RandomBytes.hex(8);
    }
}
