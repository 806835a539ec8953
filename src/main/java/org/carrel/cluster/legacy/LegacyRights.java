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

/// Translates between the store's mergeable fields and the records of earlier versions, in which a group of fields has
/// one revision and the highest revision wins.
///
/// On import, all older nodes count as one writer whose counters are derived from the revision. Nodes that import
/// different revisions of a record therefore converge on the latest one.
///
/// On export, the revision is a stored offset plus the number of changes that upgraded nodes have made. It increases
/// with every change and merge, so older nodes accept the record.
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

    /// Imports a value. It replaces the local value, and on other nodes it replaces every value with a lower
    /// revision.
    /// @param value must have the same `hashCode` on every node, as strings and records of strings do
    static <T> Latest<T> imported(Latest<T> known, long revision, T value) {
        return known.setAbove(revision - 1, value, writerOf(value));
    }

    /// Like [#imported(Latest, long, Object)], but an unchanged value takes the revision too. The sender may have
    /// changed the value and changed it back, and another node may yet import the value in between.
    public static <T> Latest<T> confirmed(Latest<T> known, long revision, T value) {
        return imported(known, revision, value).merged(new Latest<>(revision, writerOf(value), value));
    }

    /// Derives a writer ID from the value to break ties, because two older nodes can give different values the same
    /// revision.
    private static String writerOf(Object value) {
        return WRITER + value.hashCode();
    }

    /// Returns the number of changes that upgraded nodes have made to the right.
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
