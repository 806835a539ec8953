package org.carrel.cluster.store;

import java.util.Map;
import org.carrel.base.json.RequiredFields;

/// The digests that a node sends instead of its records when a follower has no valid cursor.
/// @param upTo the end of the log before the digests were computed
/// @param types the digests of each record type that has records
@RequiredFields
public record StoreSummary(Cursor upTo, Map<String, BucketDigests> types) {
    public StoreSummary {
        types = Map.copyOf(types);
    }

    /// Returns the cursor for the follower's next request.
    public Cursor start() {
        return new Cursor(upTo.run(), 0);
    }
}
