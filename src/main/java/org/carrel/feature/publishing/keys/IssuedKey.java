package org.carrel.feature.publishing.keys;

import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Set;
import org.carrel.base.Digests;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;

/// A content key in the replicated store, under the SHA-256 of the key. Only the node that runs the process writes
/// it.
/// @param item the GUID of the published item
/// @param version the ID of the item's version
/// @param process the ID of the session, build or run
/// @param owners the item's owners when the process started
/// @param until when the key stops working, unless its node renews it
public record IssuedKey(
        String item, int version, NodeName node, String process, Set<UserId> owners, Instant until, boolean ended) {
    private static final int MAX_RECORDS = 100_000;
    /// A process can outlast a long stop of Carrel, and its key is then renewed.
    private static final Duration MAX_DOWNTIME = Duration.ofDays(30);

    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(10);

    public static final RecordType<IssuedKey> TYPE = RecordType.of(
                    "content-keys", IssuedKey.class, IssuedKey::merged, MAX_RECORDS)
            .writtenBy(NodeGroup.ALL_NODES)
            .keptUntil(key -> key.until.plus(key.ended ? MAX_CLOCK_SKEW : MAX_DOWNTIME));

    public IssuedKey {
        owners = Set.copyOf(owners);
    }

    static String digest(String key) {
        return HexFormat.of().formatHex(Digests.sha256(key));
    }

    IssuedKey renewedUntil(Instant next) {
        return new IssuedKey(item, version, node, process, owners, next, ended);
    }

    IssuedKey end() {
        return new IssuedKey(item, version, node, process, owners, until, true);
    }

    IssuedKey merged(IssuedKey other) {
        return new IssuedKey(
                item,
                version,
                node,
                process,
                owners,
                until.isAfter(other.until) ? until : other.until,
                ended || other.ended);
    }
}
