package org.carrel.cluster.content;

import java.io.IOException;
import java.util.Optional;
import org.carrel.domain.Digest;

/// The content that one node has.
public interface ContentSource {
    /// Returns `ArchiveStore.piece` of that node, or empty if the node lacks the file.
    Optional<byte[]> piece(ContentArea area, Digest digest, long offset) throws IOException, InterruptedException;
}
