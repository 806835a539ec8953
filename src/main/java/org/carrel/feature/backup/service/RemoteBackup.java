package org.carrel.feature.backup.service;

import java.io.IOException;
import java.time.Duration;
import org.carrel.cluster.rpc.RemoteNode;
import org.carrel.cluster.rpc.Words;

/// Another node's part in a backup.
public final class RemoteBackup implements BackupDesk {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    /// a disk may be slow, and a ledger is copied first
    private static final Duration PIECE_PATIENCE = Duration.ofSeconds(60);

    private final RemoteNode node;

    public RemoteBackup(RemoteNode node) {
        this.node = node;
    }

    @Override
    public Content content() throws IOException, InterruptedException {
        return node.ask(BackupCalls.CONTENT, new Words.Nothing(), PATIENCE, BackupWords.Content::content);
    }

    @Override
    public String open(String part) throws IOException, InterruptedException {
        return node.call(BackupCalls.OPEN, new BackupWords.Open(part), PATIENCE)
                .name();
    }

    @Override
    public Piece piece(String opened, long number) throws IOException, InterruptedException {
        return node.ask(
                BackupCalls.PIECE,
                new BackupWords.AskPiece(opened, number),
                PIECE_PATIENCE,
                BackupWords.Piece::piece);
    }
}
