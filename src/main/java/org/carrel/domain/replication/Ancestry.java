package org.carrel.domain.replication;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/// The changes that led to a [Latest], as a version vector of limited size. The component names are a storage format.
/// @param after nothing is known about this revision and earlier ones
/// @param revisions the last revision of each recent writer
public record Ancestry(long after, Map<String, Long> revisions) {
    static final Ancestry UNKNOWN = new Ancestry(0, Map.of());
    /// Every restart of a gateway creates a new writer.
    private static final int MAX_WRITERS = 6;

    public Ancestry {
        revisions = Map.copyOf(revisions);
    }

    Ancestry plus(String writer, long revision) {
        if (revisions.isEmpty()) return new Ancestry(revision, Map.of(writer, revision));
        Map<String, Long> next = new HashMap<>(revisions);
        next.put(writer, revision);
        if (next.size() <= MAX_WRITERS) return new Ancestry(after, next);
        long oldest = Collections.min(next.values());
        next.values().removeIf(it -> it == oldest);
        return new Ancestry(Math.max(after, oldest), next);
    }

    /// Returns whether the change is certainly not among these changes.
    boolean lacks(String writer, long revision) {
        return !revisions.isEmpty() && revision > Math.max(after, revisions.getOrDefault(writer, 0L));
    }

    Ancestry merged(Ancestry other) {
        Map<String, Long> both = new HashMap<>(revisions);
        other.revisions.forEach((writer, revision) -> both.merge(writer, revision, Math::max));
        return new Ancestry(Math.max(after, other.after), both);
    }
}
