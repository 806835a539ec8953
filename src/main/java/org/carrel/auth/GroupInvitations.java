package org.carrel.auth;

import java.io.IOException;
import java.time.InstantSource;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;

/// Tracks which invitation links for a group have been revoked. The links themselves are signed and not stored.
///
/// Each link has a serial number. A revocation covers all numbers known so far, and a new link gets a number above all
/// revoked ones. This order does not depend on the nodes' clocks.
///
/// COMPAT(c597d6f5): Serial numbers stay close to the time in milliseconds, because earlier Carrel versions put that
/// time into their links.
public final class GroupInvitations {
    private static final int MAX_GROUPS = 100_000;
    private static final int KEY_LENGTH = 17;
    private static final RecordType<Serials> TYPE = RecordType.of(
                    "group-invitations", Serials.class, Serials::merged, MAX_GROUPS)
            .failingOnDamage();

    private final ReplicatedMap<Serials> records;
    private final InstantSource clock;

    /// @param issued  the highest serial number of a link
    /// @param revoked links up to this serial number are revoked
    public record Serials(long issued, long revoked) {
        static final Serials NONE = new Serials(0, 0);

        Serials merged(Serials other) {
            return new Serials(Math.max(issued, other.issued), Math.max(revoked, other.revoked));
        }
    }

    GroupInvitations(ReplicatedStore store, InstantSource clock) throws IOException {
        this.records = store.map(TYPE);
        this.clock = clock;
    }

    /// @return the serial number for a new link
    public long issue(String group) throws IOException {
        Serials now = records.update(
                keyOf(group),
                known -> new Serials(Math.max(clock.millis(), known.orElse(Serials.NONE).revoked + 1), 0));
        records.awaitReplication();
        return now.issued;
    }

    /// Revokes all links that were issued until now.
    public void revoke(String group) throws IOException {
        records.enforce(
                keyOf(group), known -> new Serials(0, Math.max(clock.millis(), known.orElse(Serials.NONE).issued)));
        records.awaitReplication();
    }

    public boolean isRevoked(String group, long serial) {
        return serial <= records.get(keyOf(group)).orElse(Serials.NONE).revoked;
    }

    /// Returns the stored records. COMPAT(c597d6f5): Each key is a digest of a group's name, as in earlier Carrel
    /// versions.
    public ReplicatedMap<Serials> records() {
        return records;
    }

    private static String keyOf(String group) {
        return Secrets.digest(group).substring(0, KEY_LENGTH);
    }
}
