package org.carrel.domain.replication;

import java.util.Map;
import java.util.Optional;

/// A replicated record with fields that people set. If a merge discards a change to such a field, the store raises an
/// alert. Every record type implements this interface, unless `UnreportedConflictsTest` gives a reason.
public interface Edited {
    /// Returns the fields by the names that the alert shows. A deleted record has none.
    Map<String, Latest<?>> editedFields();

    /// Returns the rights that people grant, by the names that the alert shows.
    default Map<String, Right> editedRights() {
        return Map.of();
    }

    /// Returns whether the record is permanently deleted, which discards all concurrent changes.
    default boolean wasDeleted() {
        return false;
    }

    /// Returns the name by which people know the thing with this record's key, if the key is only an ID.
    default Optional<String> displayName() {
        return Optional.empty();
    }
}
