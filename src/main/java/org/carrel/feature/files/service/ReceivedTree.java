package org.carrel.feature.files.service;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Optional;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileTree;

/// The entries that a worker sends for a folder.
final class ReceivedTree implements FileTree {
    private final WorkerConnection worker;
    private final boolean isOfIncompleteVersion;
    private InputStream content = InputStream.nullInputStream();
    private boolean hasEnded;

    ReceivedTree(WorkerConnection worker, boolean isEmpty, boolean isOfIncompleteVersion) {
        this.worker = worker;
        this.hasEnded = isEmpty;
        this.isOfIncompleteVersion = isOfIncompleteVersion;
    }

    /// Returns whether the snapshot could not read some files, which may be anywhere in the home.
    boolean isOfIncompleteVersion() {
        return isOfIncompleteVersion;
    }

    @Override
    public Optional<FileEntries.Item> next() throws IOException {
        if (hasEnded) return Optional.empty();
        content.transferTo(OutputStream.nullOutputStream());
        Frame frame = worker.receive();
        hasEnded = frame.type() == Frame.RESULT;
        if (hasEnded) return Optional.empty();
        FileEntry entry = frame.entry();
        if (entry.path().isRoot()) throw Frame.invalid();
        content = entry.type() == FileEntry.Type.LINK
                ? new ByteArrayInputStream(frame.linkTarget())
                : new ReceivedContent(worker, entry, () -> {});
        return Optional.of(new FileEntries.Item(entry, content));
    }

    @Override
    public Optional<Instant> replicaTime() {
        return worker.replicaTime();
    }

    @Override
    public void close() {
        worker.close();
    }
}
