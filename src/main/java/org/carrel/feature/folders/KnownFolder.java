package org.carrel.feature.folders;

import java.time.Instant;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.launch.GroupFolder;

/// The replicated record that a writable folder has been created. A node that lacks the directory can thus tell a lost
/// folder from a new one. The key is the folder's name.
record KnownFolder(Instant since) {
    private static final int MAX_RECORDS = 5_000;

    static final RecordType<KnownFolder> TYPE = RecordType.of(
                    "writable-folders", KnownFolder.class, KnownFolder::merged, MAX_RECORDS)
            .writtenBy(NodeGroup.ALL_NODES)
            .readBy(NodeGroup.ALL_NODES)
            .validIf((name, known) -> GroupFolder.NAME.matcher(name).matches() && known.since != null);

    KnownFolder merged(KnownFolder other) {
        return other.since.isBefore(since) ? other : this;
    }
}
