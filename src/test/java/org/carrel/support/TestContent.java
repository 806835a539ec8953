package org.carrel.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.UUID;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.cluster.content.ContentArea;
import org.carrel.cluster.content.ContentPeers;
import org.carrel.cluster.content.SharedContent;

/// Creates the content of a node that has no peers.
public final class TestContent {
    private TestContent() {}

    public static SharedContent in(Path directory) throws IOException {
        return new SharedContent(
                ContentArea.ARCHIVES, new ArchiveStore(directory, 0), () -> ContentPeers.NONE, InstantSource.system());
    }

    /// Uses a directory below `target`, which is created only if something is stored.
    public static SharedContent temporary() {
        try {
            return in(Path.of("target", "test-content", UUID.randomUUID().toString()));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
