package org.carrel.cluster.store;

import java.util.List;

/// A batch of changes that is sent to a follower.
/// @param next the cursor for the follower's next request
/// @param changes the changes, oldest first
public record Batch<T>(Cursor next, List<T> changes) {
    public Batch {
        changes = List.copyOf(changes);
    }
}
