package org.carrel.peer.rpc;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.content.ContentArea;
import org.carrel.cluster.content.ContentSource;
import org.carrel.domain.Digest;

/// Downloads content from another node. Each area has its own call, so the roles in the caller's certificate decide
/// what it can download. The paths and the two forms of the request are released.
record RemoteContent(RemoteNode node) implements ContentSource {
    /// Allows for a slow disk or network.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    static final NodeCall<ArchiveRequest, MaybePiece> ARCHIVES =
            call("/v1/published/piece", ContentArea.ARCHIVES, ArchiveRequest.class);
    static final NodeCall<RevisionRequest, MaybePiece> REVISIONS =
            call("/v1/revisions/shared", ContentArea.REVISIONS, RevisionRequest.class);
    private static final NodeCall<RevisionRequest, MaybePiece> GATEWAY_SETTINGS =
            call("/v1/revisions/gateways", ContentArea.GATEWAY_SETTINGS, RevisionRequest.class);

    private interface PieceRequest {
        Digest digest();

        long offset();
    }

    @RequiredFields
    record ArchiveRequest(Digest archive, long offset) implements PieceRequest {
        @Override
        public Digest digest() {
            return archive;
        }
    }

    @RequiredFields
    record RevisionRequest(Digest digest, long offset) implements PieceRequest {}

    record MaybePiece(Optional<byte[]> bytes) {}

    static void addTo(NodeProtocol protocol) {
        protocol.add(ARCHIVES, REVISIONS, GATEWAY_SETTINGS);
        protocol.addClient(ContentSource.class, "shared content", RemoteContent::new);
    }

    private static <Q extends PieceRequest> NodeCall<Q, MaybePiece> call(String path, ContentArea area, Class<Q> type) {
        return new NodeCall<>(
                path,
                area.roles(),
                area.roles(),
                type,
                MaybePiece.class,
                (server, _, request) -> new MaybePiece(
                        server.api(ContentSource.class).piece(area, request.digest(), request.offset())));
    }

    @Override
    public Optional<byte[]> piece(ContentArea area, Digest digest, long offset)
            throws IOException, InterruptedException {
        MaybePiece response = switch (area) {
            case ARCHIVES -> node.call(ARCHIVES, new ArchiveRequest(digest, offset), TIMEOUT);
            case REVISIONS -> node.call(REVISIONS, new RevisionRequest(digest, offset), TIMEOUT);
            case GATEWAY_SETTINGS -> node.call(GATEWAY_SETTINGS, new RevisionRequest(digest, offset), TIMEOUT);
        };
        return response.bytes();
    }
}
