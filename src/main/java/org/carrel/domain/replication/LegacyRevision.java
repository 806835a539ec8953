package org.carrel.domain.replication;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// The revision under which nodes of earlier versions hold a part of a record.
///
/// Such a node imports its copy when it is upgraded, which can be long after this node has changed the part. A change
/// that is made through this class wins over every copy up to this revision.
public record LegacyRevision(long value) {
    /// All nodes of earlier versions count as this one writer.
    public static final String WRITER = "legacy";
    /// The scale factor between revisions and revocation counters. A counter is the scaled revision, plus 1 if the
    /// right is revoked, or plus 2 if the current Carrel version lifted the revocation.
    public static final int COUNTERS_PER_REVISION = 4;

    /// Returns the right that corresponds to a legacy record with this revision.
    public Right right(boolean inForce) {
        return new Right(inForce, Map.of(WRITER, COUNTERS_PER_REVISION * value + (inForce ? 0 : 1)));
    }

    public <T> Latest<T> set(Latest<T> field, T next, String by) {
        return field.setAbove(value, next, by);
    }

    public Right grant(Right right) {
        return right.merged(right(false)).grant();
    }

    public Right set(Right right, boolean wanted, String by) {
        return wanted && !right.inForce() ? grant(right) : right.set(wanted, by);
    }

    public Rights set(Rights rights, Set<String> wanted, String by) {
        Map<String, Right> members = new HashMap<>(rights.set(wanted, by).members());
        for (String member : wanted) members.put(member, set(rights.get(member), true, by));
        return new Rights(members, rights.others());
    }
}
