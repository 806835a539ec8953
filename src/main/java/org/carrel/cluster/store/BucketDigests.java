package org.carrel.cluster.store;

import static org.carrel.domain.Require.require;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.carrel.base.Digests;
import org.carrel.base.json.Json;
import org.carrel.base.json.RequiredFields;

/// Lets two nodes find out which parts of a large map they both have, without sending the map (ADR 157). The
/// keys are spread over buckets, and each bucket has a digest of its keys and values.
///
/// Equal values may have different digests, because a set has no fixed order in JSON. Such a bucket is merely
/// sent again.
@RequiredFields
public record BucketDigests(List<String> digests) {
    private static final int MAX_BUCKETS = 512;
    private static final int KEYS_PER_BUCKET = 16;
    private static final int DIGEST_BYTES = 16;

    public BucketDigests {
        digests = List.copyOf(digests);
        require(
                Integer.bitCount(digests.size()) == 1 && digests.size() <= MAX_BUCKETS,
                "the number of digests must be a power of two, and at most " + MAX_BUCKETS);
    }

    public static int bucketsFor(int keys) {
        return Math.clamp(Integer.highestOneBit(keys / KEYS_PER_BUCKET), 1, MAX_BUCKETS);
    }

    /// @param buckets the result of `bucketsFor`, or the `buckets()` of the other node's digests
    public static BucketDigests of(Map<String, ?> values, int buckets) {
        List<MessageDigest> running =
                Stream.generate(() -> Digests.sha256()).limit(buckets).toList();
        new TreeMap<String, Object>(values).forEach((key, value) -> {
            StringBuilder text = new StringBuilder();
            appendText(text, key);
            append(text, Json.tree(value));
            running.get(BucketSet.bucketOf(key, buckets)).update(text.toString().getBytes(StandardCharsets.UTF_8));
        });
        return new BucketDigests(running.stream()
                .map(digest -> Arrays.copyOf(digest.digest(), DIGEST_BYTES))
                .map(Base64.getEncoder()::encodeToString)
                .toList());
    }

    /// Sorts the fields of objects, because each Java process iterates over a map in another order.
    private static void append(StringBuilder text, JsonNode node) {
        text.append(node.getNodeType()).append('(');
        if (node.isObject())
            node.properties().stream().sorted(Map.Entry.comparingByKey()).forEachOrdered(field -> {
                appendText(text, field.getKey());
                append(text, field.getValue());
            });
        else if (node.isArray()) node.forEach(element -> append(text, element));
        else appendText(text, node.asText());
        text.append(')');
    }

    private static void appendText(StringBuilder text, String value) {
        text.append(value.length()).append(':').append(value);
    }

    public int buckets() {
        return digests.size();
    }

    /// Returns the buckets with equal digests.
    /// @param other digests with the same number of buckets
    public BucketSet sharedWith(BucketDigests other) {
        require(other.buckets() == buckets(), "the digests have different numbers of buckets");
        StringBuilder marks = new StringBuilder();
        for (int i = 0; i < buckets(); i++) marks.append(digests.get(i).equals(other.digests.get(i)) ? '1' : '0');
        return new BucketSet(marks.toString());
    }
}
