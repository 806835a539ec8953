package org.carrel.feature.files.service;

import java.io.IOException;
import org.carrel.domain.Require;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.AccountFiles.Skipped;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.HomePath;
import org.carrel.launch.storage.FileWorkers.Access;

/// Sends a tree to a worker, and records each entry that does not arrive (ADR 138).
record TreeWriter(WorkerConnection worker, Mode mode, SkippedEntries skipped) {
    enum Mode {
        /// Adds the files that a folder lacks.
        MERGE,
        /// Adds the files and links that a folder lacks.
        RESTORE,
        /// Fills an empty folder. A name that is taken means that the tree has this name twice.
        NEW_FOLDER;

        Access access() {
            return this == MERGE ? Access.CHANGE : Access.RESTORE;
        }
    }

    AccountFiles.Added write(HomePath folder, long remainingBytes, FileEntries entries)
            throws IOException, InterruptedException {
        // COMPAT(0.17.0): A worker of 0.17.0 would create a folder in place of a link, and does not report blocked
        // entries.
        boolean isExtended = worker.request("add", folder, remainingBytes, true)
                .expect(Frame.RESULT)
                .consistsOf("extended");
        long sent = 0;
        long sentFolders = 0;
        for (var next = entries.next(); next.isPresent(); next = entries.next()) {
            if (next.get().entry().type() == FileEntry.Type.FOLDER) sentFolders++;
            if (send(next.get(), isExtended && mode == Mode.RESTORE)) sent++;
        }
        worker.send(Frame.of(Frame.END));
        Frame blockedFolders = receiveBlocked(isExtended);
        Frame blockedFiles = receiveBlocked(isExtended);
        Frame result = worker.receive().expect(Frame.RESULT);
        long added = Math.min(sent, result.count(0));
        skipped.addDuplicates(Math.min(sentFolders, blockedFolders.count(0)), blockedFolders);
        if (mode == Mode.NEW_FOLDER) skipped.addDuplicates(sent - added, result);
        else skipped.addDuplicates(Math.min(sent - added, blockedFiles.count(0)), blockedFiles);
        return skipped.result(added);
    }

    private Frame receiveBlocked(boolean isExtended) throws IOException {
        return isExtended ? worker.receive().expect(Frame.RESULT) : Frame.of(Frame.RESULT, 0);
    }

    /// @return whether a file or link was sent
    private boolean send(FileEntries.Item item, boolean keepsLinks) throws IOException, InterruptedException {
        FileEntry entry = item.entry();
        Require.require(!entry.path().isRoot(), "an entry of a tree needs a name");
        return switch (entry.type()) {
            case FOLDER -> {
                worker.send(Frame.of(entry));
                yield false;
            }
            case FILE -> {
                worker.send(Frame.of(entry));
                worker.sendFile(item.content()::transferTo);
                yield true;
            }
            case LINK -> {
                byte[] target = keepsLinks ? item.content().readAllBytes() : new byte[0];
                if (target.length == 0) skipped.add(entry.path().value(), Skipped.Cause.LINK);
                else worker.send(Frame.ofLink(entry, target));
                yield target.length > 0;
            }
            case OTHER, UNREADABLE -> {
                skipped.add(entry.path().value(), Skipped.Cause.UNREADABLE);
                yield false;
            }
        };
    }
}
