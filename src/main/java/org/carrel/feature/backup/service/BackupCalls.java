package org.carrel.feature.backup.service;

import static org.carrel.cluster.rpc.NodeCall.ANY;
import static org.carrel.cluster.rpc.NodeCall.GATEWAYS;

import org.carrel.cluster.rpc.NodeCall;
import org.carrel.cluster.rpc.NodeMessages.Nothing;
import org.carrel.cluster.rpc.NodeProtocol;

/// The calls with which a gateway collects another node's part of a backup. That part never includes the cluster key.
public final class BackupCalls {
    public static final NodeCall<Nothing, BackupMessages.Content> CONTENT = new NodeCall<>(
            "/v1/backup/content",
            GATEWAYS,
            ANY,
            Nothing.class,
            BackupMessages.Content.class,
            (server, _, _) ->
                    BackupMessages.Content.of(server.api(BackupService.class).content()));

    public static final NodeCall<BackupMessages.Open, BackupMessages.Opened> OPEN = new NodeCall<>(
            "/v1/backup/open",
            GATEWAYS,
            ANY,
            BackupMessages.Open.class,
            BackupMessages.Opened.class,
            (server, _, request) -> BackupMessages.Opened.of(server, request));

    public static final NodeCall<BackupMessages.PieceRequest, BackupMessages.Piece> PIECE = new NodeCall<>(
            "/v1/backup/piece",
            GATEWAYS,
            ANY,
            BackupMessages.PieceRequest.class,
            BackupMessages.Piece.class,
            (server, _, request) -> BackupMessages.Piece.of(server, request));

    private BackupCalls() {}

    public static void addTo(NodeProtocol protocol) {
        protocol.add(CONTENT, OPEN, PIECE);
        protocol.addClient(BackupService.class, "backup", RemoteBackup::new);
    }
}
