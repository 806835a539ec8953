package org.carrel.cluster.store;

import static org.carrel.domain.Require.require;

import org.carrel.base.json.RequiredFields;

/// Some of the buckets of [BucketDigests].
/// @param marks one character for each bucket, which is `1` if the bucket is in the set
@RequiredFields
public record BucketSet(String marks) {
    static final BucketSet ALL = new BucketSet("1");

    public BucketSet {
        require(!marks.isEmpty(), "a set of buckets needs at least one mark");
    }

    /// The Java specification defines the hash code of a string, so all nodes choose the same bucket. The
    /// multiplication spreads names that differ only in a number (Knuth's multiplicative hashing).
    static int bucketOf(String key, int buckets) {
        return ((key.hashCode() * 0x9E3779B9) >>> 16) % buckets;
    }

    public boolean containsKey(String key) {
        return marks.charAt(bucketOf(key, marks.length())) == '1';
    }
}
