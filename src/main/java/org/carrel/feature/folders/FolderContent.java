package org.carrel.feature.folders;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.replication.Edited;
import org.carrel.domain.replication.Latest;
import org.carrel.launch.GroupFolder;

/// The replicated record of a read-only folder's newest upload. Its key is the folder's name.
public record FolderContent(Latest<Version> newest) implements Edited {
    private static final int MAX_RECORDS = 5_000;
    public static final RecordType<FolderContent> TYPE = RecordType.of(
                    "group-folders", FolderContent.class, FolderContent::merged, MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES)
            .validIf((name, content) -> GroupFolder.NAME.matcher(name).matches()
                    && content.archive().digest().matches("[0-9a-f]{64}"));

    /// @param digest the SHA-256 of a `tar.gz` archive, in hex
    /// @param bytes the total size of its files
    public record Archive(String digest, long bytes) {}

    /// One upload.
    public record Version(Archive archive, Instant uploadedAt) {}

    static FolderContent after(Optional<FolderContent> known, Version next, String writer) {
        return new FolderContent(known.map(it -> it.newest.setAt(next.uploadedAt, next, writer))
                .orElse(Latest.firstAt(next.uploadedAt, next, writer)));
    }

    Archive archive() {
        return newest.value().archive();
    }

    FolderContent merged(FolderContent other) {
        return new FolderContent(newest.merged(other.newest));
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return Map.of("content", newest);
    }
}
