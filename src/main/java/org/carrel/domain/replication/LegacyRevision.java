package org.carrel.domain.replication;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// COMPAT(c597d6f5): The revision number of one part of a record, as stored on nodes that run an earlier Carrel
/// version.
///
/// When such a node is upgraded, it imports its old copy of the record. That copy may be long out of date. Changes made
/// through this class therefore win over every imported copy up to this revision.
public record LegacyRevision(long value) {
    /// The writer name for all changes from nodes that run an earlier Carrel version.
    public static final String WRITER = "legacy";
    /// The factor that converts a legacy revision to a revocation counter of a `Right`. For revision `r`, the
    /// counter is:
    /// * `4r` if the right is in force
    /// * `4r + 1` if the right is revoked
    /// * `4r + 2` if the current Carrel version lifted that revocation
    public static final int COUNTERS_PER_REVISION = 4;

    /// Returns the right that corresponds to a legacy record with this revision.
    public Right right(boolean inForce) {
        return new Right(inForce, Map.of(WRITER, COUNTERS_PER_REVISION * value + (inForce ? 0 : 1)));
    }

    /// Like [Latest#setAt], but the change also wins over the imported copies.
    public <T> Latest<T> setAt(Instant now, Latest<T> field, T next, String by) {
        return field.setAbove(Math.max(value, field.rankAt(now)), next, by);
    }

    public Right grant(Right right, String by) {
        return right.merged(right(false)).grant(by);
    }

    public Right set(Right right, boolean wanted, String by) {
        return wanted && !right.inForce() ? grant(right, by) : right.set(wanted, by);
    }

    public Rights set(Rights rights, Set<String> wanted, String by) {
        Map<String, Right> members = new HashMap<>(rights.set(wanted, by).members());
        for (String member : wanted) members.put(member, set(rights.get(member), true, by));
        return new Rights(members, rights.others());
    }
}
