package org.carrel.domain.replication;

import java.util.List;

/// A record that loses its effect when another record is deleted, such as the schedule of an item. The store
/// reports the changes to this record that the deleting gateway had not seen.
public interface Dependent extends Edited {
    /// Returns the IDs of the users, items, courses or assignments whose deletion discards this record. They must not
    /// change while the record exists.
    /// @param key this record's key. By default, it consists of those IDs, with a slash between them
    default List<String> ownerIds(String key) {
        return List.of(key.split("/", -1));
    }
}
