package org.carrel.feature.backup.service;

import static org.carrel.cluster.rpc.NodeCall.AGENTS;
import static org.carrel.cluster.rpc.NodeCall.ANY;
import static org.carrel.cluster.rpc.NodeCall.GATEWAYS;

import java.io.IOException;
import org.carrel.cluster.rpc.NodeCall;
import org.carrel.cluster.rpc.NodeProtocol;
import org.carrel.cluster.rpc.NodeServer;
import org.carrel.cluster.rpc.Words.Nothing;
import org.carrel.cluster.trust.Peer;

/// The calls with which a gateway collects another node's part of a backup. That part never includes the cluster key.
public final class BackupCalls {
    public static final NodeCall<Nothing, BackupWords.Content> CONTENT =
            new NodeCall<>("/v1/backup/content", GATEWAYS, ANY, Nothing.class, BackupWords.Content.class, BackupCalls::backup);

    public static final NodeCall<BackupWords.Open, BackupWords.Opened> OPEN = new NodeCall<>(
            "/v1/backup/open", GATEWAYS, ANY, BackupWords.Open.class, BackupWords.Opened.class, BackupCalls::backupOpen);

    public static final NodeCall<BackupWords.AskPiece, BackupWords.Piece> PIECE = new NodeCall<>(
            "/v1/backup/piece",
            GATEWAYS,
            ANY,
            BackupWords.AskPiece.class,
            BackupWords.Piece.class,
            BackupCalls::backupPiece);


private BackupCalls() {}

public static void addTo(NodeProtocol protocol) {
protocol.add(CONTENT, OPEN, PIECE);
protocol.addClient(BackupDesk.class, "backup", RemoteBackup::new);
}

private static BackupWords.Content backup(NodeServer server, Peer peer, Nothing request) throws IOException, InterruptedException {
        return BackupWords.Content.of(server.api(BackupDesk.class).content());
    }

private static BackupWords.Opened backupOpen(NodeServer server, Peer peer, BackupWords.Open request) throws InterruptedException {
        return BackupWords.Opened.of(server, request);
    }

private static BackupWords.Piece backupPiece(NodeServer server, Peer peer, BackupWords.AskPiece request) throws InterruptedException {
        return BackupWords.Piece.of(server, request);
    }

    
}
