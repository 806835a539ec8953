package org.carrel.feature.backup.service;

import static org.carrel.peer.rpc.NodeCall.ANY;
import static org.carrel.peer.rpc.NodeCall.GATEWAYS;

import java.io.IOException;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.trust.Peer;
import org.carrel.feature.backup.service.BackupService.Content;
import org.carrel.feature.backup.service.BackupService.Piece;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeMessages.Nothing;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.peer.rpc.NodeServer;

/// The calls with which a gateway collects another node's part of a backup. That part never includes the cluster key.
/// A read failure is returned as a refusal, so that the caller can show its message to the user.
@RequiredFields
public final class BackupCalls {
    public static final NodeCall<Nothing, Content> CONTENT = new NodeCall<>(
            "/v1/backup/content",
            GATEWAYS,
            ANY,
            Nothing.class,
            Content.class,
            (server, _, _) -> server.api(BackupService.class).content());

    public static final NodeCall<Open, Opened> OPEN =
            new NodeCall<>("/v1/backup/open", GATEWAYS, ANY, Open.class, Opened.class, BackupCalls::open);

    public static final NodeCall<PieceRequest, Piece> PIECE =
            new NodeCall<>("/v1/backup/piece", GATEWAYS, ANY, PieceRequest.class, Piece.class, BackupCalls::piece);

    public record Open(String part) {}

    public record Opened(String name) {}

    public record PieceRequest(String name, long number) {}

    private BackupCalls() {}

    public static void addTo(NodeProtocol protocol) {
        protocol.add(CONTENT, OPEN, PIECE);
        protocol.addClient(BackupService.class, "backup", RemoteBackup::new);
    }

    private static Opened open(NodeServer server, Peer peer, Open request) throws InterruptedException {
        try {
            return new Opened(server.api(BackupService.class).open(request.part()));
        } catch (IOException refused) {
            throw new IllegalArgumentException(refused.getMessage(), refused);
        }
    }

    private static Piece piece(NodeServer server, Peer peer, PieceRequest request) throws InterruptedException {
        try {
            return server.api(BackupService.class).piece(request.name(), request.number());
        } catch (IOException failed) {
            throw new IllegalArgumentException(failed.getMessage(), failed);
        }
    }
}
