package org.carrel.domain.replication;

import java.util.HashMap;
import java.util.Map;

/// Counts the changes to each part of a replicated record. COMPAT(c597d6f5): Earlier Carrel versions compare timestamps
/// to find the newer copy. A count can serve as such a timestamp, because it grows with every local or merged change.
/// @param parts for each part, the number of changes that each writer has made
public record ChangeCounts(Map<String, Map<String, Long>> parts) {
    public static final ChangeCounts NONE = new ChangeCounts(Map.of());

    /// A placeholder writer name. [#atLeast] attributes its increments to this writer.
    private static final String OFFSET = "";

    public ChangeCounts {
        parts = Map.copyOf(parts);
    }

    public long of(String part) {
        return writersOf(part).values().stream().mapToLong(Long::longValue).sum();
    }

    /// Returns the part's change count as a revision. This node has never exchanged a higher revision with a node
    /// that runs an earlier Carrel version.
    public LegacyRevision revisionOf(String part) {
        return new LegacyRevision(of(part));
    }

    public ChangeCounts increment(String part, String by) {
        return add(part, by, 1);
    }

    /// Raises the part's change count to at least `count`. If several nodes do this concurrently, their increments
    /// are not added together.
    public ChangeCounts atLeast(String part, long count) {
        return count > of(part) ? add(part, OFFSET, count - of(part)) : this;
    }

    private ChangeCounts add(String part, String writer, long amount) {
        long next = writersOf(part).getOrDefault(writer, 0L) + amount;
        return merged(new ChangeCounts(Map.of(part, Map.of(writer, next))));
    }

    private Map<String, Long> writersOf(String part) {
        return parts.getOrDefault(part, Map.of());
    }

    public ChangeCounts merged(ChangeCounts other) {
        Map<String, Map<String, Long>> both = new HashMap<>(parts);
        other.parts.forEach((part, writers) -> both.merge(part, writers, ChangeCounts::highest));
        return new ChangeCounts(both);
    }

    private static Map<String, Long> highest(Map<String, Long> one, Map<String, Long> other) {
        Map<String, Long> both = new HashMap<>(one);
        other.forEach((writer, count) -> both.merge(writer, count, Math::max));
        return Map.copyOf(both);
    }
}
