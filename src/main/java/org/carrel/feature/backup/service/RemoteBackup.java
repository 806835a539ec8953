package org.carrel.feature.backup.service;

import java.io.IOException;
import java.time.Duration;
import org.carrel.cluster.rpc.NodeMessages;
import org.carrel.cluster.rpc.RemoteNode;

/// Fetches the backup data of another node.
public final class RemoteBackup implements BackupService {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /// This timeout is long because the disk may be slow and the ledger must be copied before it is sent.
    private static final Duration PIECE_TIMEOUT = Duration.ofSeconds(60);

    private final RemoteNode node;

    public RemoteBackup(RemoteNode node) {
        this.node = node;
    }

    @Override
    public Content content() throws IOException, InterruptedException {
        return node.callAndDecode(
                BackupCalls.CONTENT, new NodeMessages.Nothing(), TIMEOUT, BackupMessages.Content::content);
    }

    @Override
    public String open(String part) throws IOException, InterruptedException {
        return node.call(BackupCalls.OPEN, new BackupMessages.Open(part), TIMEOUT)
                .name();
    }

    @Override
    public Piece piece(String opened, long number) throws IOException, InterruptedException {
        return node.callAndDecode(
                BackupCalls.PIECE,
                new BackupMessages.PieceRequest(opened, number),
                PIECE_TIMEOUT,
                BackupMessages.Piece::piece);
    }
}
