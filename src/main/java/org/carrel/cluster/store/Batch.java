package org.carrel.cluster.store;

import java.util.List;

/// A batch of changes to the replicated store. It is sent to a follower, a node that polls this node for changes.
/// @param next the cursor for the follower's next request
/// @param changes the changes, oldest first
public record Batch<T>(Cursor next, List<T> changes) {
    public Batch {
        changes = List.copyOf(changes);
    }
}
