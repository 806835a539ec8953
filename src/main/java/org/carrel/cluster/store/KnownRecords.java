package org.carrel.cluster.store;

import java.util.Map;
import org.carrel.base.json.RequiredFields;

/// The records of a [StoreSummary] that the follower does not need. The follower repeats this value in each
/// request until it has read the log that far, so the sender has nothing to remember.
/// @param upTo the summary's position. A record that has changed since then is sent in any case
@RequiredFields
public record KnownRecords(Cursor upTo, Map<String, BucketSet> types) {
    public static final KnownRecords NONE = new KnownRecords(Cursor.START, Map.of());

    public KnownRecords {
        types = Map.copyOf(types);
    }

    /// Returns the part that still matters to a follower with this cursor.
    public KnownRecords after(Cursor cursor) {
        return cursor.run().equals(upTo.run()) && cursor.position() < upTo.position() ? this : NONE;
    }

    boolean includes(long position, String type, String key) {
        BucketSet buckets = types.get(type);
        return position <= upTo.position() && buckets != null && buckets.containsKey(key);
    }
}
