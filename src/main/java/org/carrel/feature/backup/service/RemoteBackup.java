package org.carrel.feature.backup.service;

import java.io.IOException;
import java.time.Duration;
import org.carrel.peer.rpc.NodeMessages;
import org.carrel.peer.rpc.RemoteNode;

/// Fetches the backup data of another node.
public record RemoteBackup(RemoteNode node) implements BackupService {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /// The node may have to list tens of thousands of homes on a file server.
    private static final Duration CONTENT_TIMEOUT = Duration.ofSeconds(60);
    /// This timeout is long because the disk may be slow and the ledger must be copied before it is sent.
    private static final Duration PIECE_TIMEOUT = Duration.ofSeconds(60);

    @Override
    public Content content() throws IOException, InterruptedException {
        return node.callAndDecode(
                BackupCalls.CONTENT, new NodeMessages.Nothing(), CONTENT_TIMEOUT, RemoteBackup::validate);
    }

    @Override
    public String open(String part) throws IOException, InterruptedException {
        return node.call(BackupCalls.OPEN, new BackupCalls.Open(part), TIMEOUT).name();
    }

    @Override
    public Piece piece(String opened, long number) throws IOException, InterruptedException {
        return node.callAndDecode(
                BackupCalls.PIECE, new BackupCalls.PieceRequest(opened, number), PIECE_TIMEOUT, RemoteBackup::validate);
    }

    static Content validate(Content content) {
        if (content.parts().size() > MAX_PARTS) throw new IllegalArgumentException("the backup has too many parts");
        // Validate the names, because they become file names in the backup archive.
        for (String part : content.parts())
            if (!part.matches("[a-z0-9_.@-]{1,80}(/[a-z0-9_.@-]{1,80})?"))
                throw new IllegalArgumentException("a backup part has an invalid name");
        return content;
    }

    private static Piece validate(Piece piece) {
        if (piece.bytes().length > MAX_PIECE_BYTES)
            throw new IllegalArgumentException("a backup chunk exceeds the size limit");
        return piece;
    }
}
