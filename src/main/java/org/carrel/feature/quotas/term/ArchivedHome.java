package org.carrel.feature.quotas.term;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.machine.NodeName;
import org.jspecify.annotations.Nullable;

/// Identifies the directory that a verified archive was made from (docs/adr/0084). The component names are stored and
/// must not change.
/// @param node the node that stored the directory; absent if homes are shared
/// @param lineage the directory's `Lineage` when it was archived, if it had one
/// @param started when the user was disabled for the archive
record ArchivedHome(@Nullable String node, @Nullable String lineage, Instant started) {
    /// The key is the account ID. COMPAT(0.10.0): This is a separate type, because Carrel 0.10.0 deletes every copy of
    /// the accounts in `FileEraser.TYPE`.
    static final RecordType<ArchivedHome> TYPE = RecordType.of(
                    "archived-accounts", ArchivedHome.class, ArchivedHome::later, UserRegistry.MAX_USERS)
            .readBy(NodeGroup.ALL_NODES)
            .validIf((_, record) -> record.isValid());

    /// With a larger difference between two nodes' clocks, a replica may be kept needlessly.
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

    /// Returns whether a copy is the archived directory or one of its earlier versions.
    /// @param copy the label from `FormerCopies`
    /// @param holder the node that stores the copy
    boolean includes(HomeLabel copy, NodeName holder) {
        if (copy.lineage().isEmpty()) return true;
        if (lineage == null) return false;
        Lineage archived = Lineage.parse(lineage);
        Lineage other = copy.lineage().get();
        // Saving a file does not change the lineage. A former home on another node can therefore have newer work,
        // although it looks like an earlier version.
        if (copy.transfer().isEmpty()) return isHomeNode(holder) && other.includes(archived);
        return archived.includes(other)
                || other.includes(archived) && isDuringArchive(copy.transfer().get());
    }

    /// Replication continues until the user is removed, and each update increments the generation.
    private boolean isDuringArchive(HomeLabel.Transfer transfer) {
        return isHomeNode(transfer.from()) && transfer.at().isAfter(started.minus(MAX_CLOCK_SKEW));
    }

    private boolean isHomeNode(NodeName name) {
        return node == null || node.equals(name.value());
    }

    private ArchivedHome later(ArchivedHome other) {
        Comparator<ArchivedHome> order =
                Comparator.comparing(ArchivedHome::started).thenComparing(it -> it.node + " " + it.lineage);
        return order.compare(this, other) >= 0 ? this : other;
    }

    private boolean isValid() {
        try {
            if (lineage != null) Lineage.parse(lineage);
            return started != null;
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }
}
