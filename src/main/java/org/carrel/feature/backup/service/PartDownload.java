package org.carrel.feature.backup.service;

import java.io.IOException;
import java.util.Optional;
import org.carrel.feature.backup.service.BackupService.Piece;

/// Downloads one backup part from a node, piece by piece.
final class PartDownload {
    private static final int MAX_ATTEMPTS = 3;
    /// The download fails after this many empty pieces in a row. A node sends an empty piece every few seconds
    /// while its disk is not responding.
    private static final int MAX_EMPTY_PIECES = 60;

    private final BackupService node;
    private final String part;
    private Optional<String> handle = Optional.empty();
    private long number;
    private int emptyPieces;

    sealed interface Next {
        record Received(long number, Piece piece) implements Next {}

        /// The part is lost, but the backup can continue.
        record Failed(String cause) implements Next {}
    }

    PartDownload(BackupService node, String part) {
        this.node = node;
        this.part = part;
    }

    Next next() throws InterruptedException {
        String cause = "";
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++)
            try {
                if (handle.isEmpty()) handle = Optional.of(node.open(part));
                Piece piece = node.piece(handle.get(), number);
                emptyPieces = piece.bytes().length == 0 ? emptyPieces + 1 : 0;
                return emptyPieces > MAX_EMPTY_PIECES
                        ? new Next.Failed("the disk is not responding")
                        : new Next.Received(number++, piece);
            } catch (IOException failed) {
                // Keep the first error, because later attempts only report that the part was canceled.
                if (cause.isEmpty()) cause = String.valueOf(failed.getMessage());
            }
        return new Next.Failed(cause);
    }
}
