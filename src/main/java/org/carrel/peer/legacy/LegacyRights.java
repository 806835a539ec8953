package org.carrel.peer.legacy;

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

/// Translates between the replicated store and the records of earlier Carrel versions. The store merges field by field.
/// An old record instead has one revision number for a group of fields, and the highest revision wins.
///
/// On import, all older nodes count as a single writer, whose change counters are derived from the revision. If nodes
/// import different revisions of a record, the latest revision therefore wins the merge.
///
/// On export, the revision is a stored offset plus the count of changes by upgraded nodes. Every change and merge
/// raises the revision, so older nodes accept the record as newer.
public final class LegacyRights {
    private LegacyRights() {}

    /// Merges a right that an older node has sent into the locally known right.
    /// @param sawRevoked whether that node's previous message showed the right as revoked. If so, a right that is
    ///     now in force was granted again. Otherwise the node may just have missed the revocation
    public static Right imported(Right known, long revision, boolean inForce, boolean sawRevoked) {
        Right merged = known.merged(new LegacyRevision(revision).right(inForce));
        return inForce && sawRevoked ? merged.grant() : merged;
    }

    /// Merges a set of named rights, such as a user's groups, that an older node has sent.
    /// @param previous the names in that node's previous message. For its first message, pass `inForce` again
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

    /// Imports a value from an earlier Carrel version. On this node, the imported value always wins. On other
    /// nodes, it wins over values with a lower revision.
    /// @param value must have the same `hashCode` on every node, as strings and records of strings do
    static <T> Latest<T> imported(Latest<T> known, long revision, T value) {
        return known.setAbove(revision - 1, value, writerOf(value));
    }

    /// Like [#imported(Latest, long, Object)], but records the revision even if the value is unchanged. The sender
    /// may have changed the value from A to B and back to A. If another node imports B, then A needs the higher
    /// revision to win.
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
        for (Map.Entry<String, Long> each : right.revocations().entrySet()) {
            if (each.getKey().endsWith(Right.GRANTS)) continue;
            changes += each.getKey().equals(WRITER)
                    ? each.getValue() % COUNTERS_PER_REVISION == 2 ? 1 : 0
                    : each.getValue();
        }
        return changes;
    }

    static long changes(Rights rights) {
        return rights.members().values().stream()
                .mapToLong(LegacyRights::changes)
                .sum();
    }
}
