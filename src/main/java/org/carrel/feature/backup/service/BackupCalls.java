package org.carrel.feature.backup.service;

import static org.carrel.cluster.rpc.NodeCall.ANY;
import static org.carrel.cluster.rpc.NodeCall.GATEWAYS;

import java.io.IOException;
import org.carrel.cluster.rpc.NodeCall;
import org.carrel.cluster.rpc.NodeMessages.Nothing;
import org.carrel.cluster.rpc.NodeProtocol;
import org.carrel.cluster.rpc.NodeServer;
import org.carrel.cluster.trust.Peer;

/// The calls with which a gateway collects another node's part of a backup. That part never includes the cluster key.
public final class BackupCalls {
    public static final NodeCall<Nothing, BackupMessages.Content> CONTENT = new NodeCall<>(
            "/v1/backup/content", GATEWAYS, ANY, Nothing.class, BackupMessages.Content.class, BackupCalls::backup);

    public static final NodeCall<BackupMessages.Open, BackupMessages.Opened> OPEN = new NodeCall<>(
            "/v1/backup/open",
            GATEWAYS,
            ANY,
            BackupMessages.Open.class,
            BackupMessages.Opened.class,
            BackupCalls::backupOpen);

    public static final NodeCall<BackupMessages.PieceRequest, BackupMessages.Piece> PIECE = new NodeCall<>(
            "/v1/backup/piece",
            GATEWAYS,
            ANY,
            BackupMessages.PieceRequest.class,
            BackupMessages.Piece.class,
            BackupCalls::backupPiece);

    private BackupCalls() {}

    public static void addTo(NodeProtocol protocol) {
        protocol.add(CONTENT, OPEN, PIECE);
        protocol.addClient(BackupService.class, "backup", RemoteBackup::new);
    }

    private static BackupMessages.Content backup(NodeServer server, Peer peer, Nothing request)
            throws IOException, InterruptedException {
        return BackupMessages.Content.of(server.api(BackupService.class).content());
    }

    private static BackupMessages.Opened backupOpen(NodeServer server, Peer peer, BackupMessages.Open request)
            throws InterruptedException {
        return BackupMessages.Opened.of(server, request);
    }

    private static BackupMessages.Piece backupPiece(NodeServer server, Peer peer, BackupMessages.PieceRequest request)
            throws InterruptedException {
        return BackupMessages.Piece.of(server, request);
    }
}
