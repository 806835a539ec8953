package org.carrel.domain.replication;

/// A record that loses its effect when another record is deleted, such as the schedule of an item. The store
/// reports the changes to this record that the deleting gateway had not seen.
public interface Dependent extends Edited {
    /// Returns whether deleting the user, item, course or assignment with this ID discards this record.
    /// @param key this record's key. By default, it is the ID, or it starts or ends with the ID and has a slash
    default boolean dependsOn(String id, String key) {
        return key.contains(id) && (key.equals(id) || key.startsWith(id + "/") || key.endsWith("/" + id));
    }
}
