package org.carrel.domain.replication;

import java.util.HashMap;
import java.util.Map;

/// A permission that any node may grant or revoke. When a node grants it, the node lifts only the revocations that it
/// has already received. A concurrent revocation therefore stays in force.
/// @param given whether the permission was ever granted
/// @param revocations a counter for each writer that has revoked the permission. An odd value means that the writer's
///     last revocation is in force. An even value means that the revocation was lifted. A writer also counts
///     its grants here, under a separate key. COMPAT(0.17.0): That count is even, so it has no effect on 0.17.0 either
public record Right(boolean given, Map<String, Long> revocations) {
    public static final Right NEVER_GIVEN = new Right(false, Map.of());
    public static final Right GIVEN = new Right(true, Map.of());
    /// Ends the keys under which writers count their grants.
    public static final String GRANTS = "+";

    public Right {
        revocations = Map.copyOf(revocations);
    }

    public boolean inForce() {
        return given && revocations.values().stream().allMatch(counter -> counter % 2 == 0);
    }

    public Right grant() {
        Map<String, Long> lifted = new HashMap<>(revocations);
        lifted.replaceAll((_, counter) -> counter + counter % 2);
        return new Right(true, lifted);
    }

    /// Like [#grant()], but the grant is reported if it loses to a concurrent revocation.
    public Right grant(String by) {
        if (inForce()) return this;
        Map<String, Long> counters = new HashMap<>(grant().revocations);
        counters.merge(by + GRANTS, 2L, Long::sum);
        return new Right(true, counters);
    }

    /// Returns whether `other` is in force after a change that this copy has not received. COMPAT(c597d6f5): Imported
    /// counters are ignored, because each node imports an earlier version's change separately.
    public boolean lacksGrantOf(Right other) {
        return other.inForce()
                && other.revocations.entrySet().stream()
                        .anyMatch(it -> !it.getKey().startsWith(LegacyRevision.WRITER)
                                && it.getValue() > revocations.getOrDefault(it.getKey(), 0L));
    }

    /// Revokes the right. The revocation is recorded even if the right is already revoked, because another node may
    /// be granting it concurrently.
    public Right revoke(String by) {
        Map<String, Long> revoked = new HashMap<>(revocations);
        revoked.merge(by, 1L, (counter, _) -> counter + 1 + counter % 2);
        return new Right(given, revoked);
    }

    /// Grants or revokes the right, unless it is already in the requested state.
    public Right set(boolean wanted, String by) {
        if (wanted == inForce()) return this;
        return wanted ? grant(by) : revoke(by);
    }

    public Right merged(Right other) {
        Map<String, Long> both = new HashMap<>(revocations);
        other.revocations.forEach((writer, counter) -> both.merge(writer, counter, Math::max));
        return new Right(given || other.given, both);
    }
}
