package org.carrel.cluster.legacy;

import static org.carrel.domain.replication.LegacyRevision.COUNTERS_PER_REVISION;
import static org.carrel.domain.replication.LegacyRevision.WRITER;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.replication.LegacyRevision;
import org.carrel.domain.replication.Right;
import org.carrel.domain.replication.Rights;

/// Translates between the store's mergeable fields and the earlier versions' records, in which a whole group of
/// fields has one revision and the highest revision wins.
///
/// All earlier nodes count as one writer whose counters follow from the revision. Nodes that import different
/// revisions of a record, at different times, therefore end up with the latest one when they merge.
///
/// In the other direction, a record is exported with a stored offset plus the number of changes that this version
/// has made to it. That revision rises with every change and every merge, so the earlier nodes accept the record.
public final class LegacyRights {
    private LegacyRights() {}

    /// @param sawRevoked whether the sender's previous message showed the right as revoked. Only then is it certain
    ///                   that the sender has granted it again, and has not just missed a revocation.
    public static Right imported(Right known, long revision, boolean inForce, boolean sawRevoked) {
        Right merged = known.merged(new LegacyRevision(revision).right(inForce));
        return inForce && sawRevoked ? merged.grant() : merged;
    }

    /// @param previous the members in the sender's previous message; pass `inForce` again if there was none
    public static Rights imported(Rights known, long revision, Set<String> inForce, Set<String> previous) {
        Set<String> names = new HashSet<>(known.members().keySet());
        names.addAll(inForce);
        Map<String, Right> members = new HashMap<>();
        for (String name : names)
            members.put(name, imported(known.get(name), revision, inForce.contains(name), !previous.contains(name)));
        Right others =
                new Right(false, revision == 0 ? Map.of() : Map.of(WRITER, COUNTERS_PER_REVISION * revision - 1));
        return known.merged(new Rights(members, others));
    }

    /// The value replaces this node's value, and on other nodes every value with a lower revision.
    /// @param value must have the same `hashCode` on every node, as strings and records of strings do
    static <T> Latest<T> imported(Latest<T> known, long revision, T value) {
        return known.setAbove(revision - 1, value, writerOf(value));
    }

    /// Like [#imported(Latest, long, Object)], but an unchanged value takes the revision too. The sender may have
    /// changed the value and changed it back, and another node may yet import the value in between.
    public static <T> Latest<T> confirmed(Latest<T> known, long revision, T value) {
        return imported(known, revision, value).merged(new Latest<>(revision, writerOf(value), value));
    }

    /// Two earlier nodes can give different values the same revision.
    private static String writerOf(Object value) {
        return WRITER + value.hashCode();
    }

    /// The number of changes that this version has made.
    static long changes(Right right) {
        long changes = right.given() ? 1 : 0;
        for (Map.Entry<String, Long> each : right.revocations().entrySet())
            changes += each.getKey().equals(WRITER)
                    ? each.getValue() % COUNTERS_PER_REVISION == 2 ? 1 : 0
                    : each.getValue();
        return changes;
    }

    static long changes(Rights rights) {
        return rights.members().values().stream()
                .mapToLong(LegacyRights::changes)
                .sum();
    }
}
