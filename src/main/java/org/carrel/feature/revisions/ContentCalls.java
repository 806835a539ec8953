package org.carrel.feature.revisions;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.trust.Role;
import org.carrel.domain.Digest;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeProtocol;

/// The calls that transfer the files of revisions between nodes.
public final class ContentCalls {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// The nodes that may have a file. Each part has its own directory and its own call, so the roles in the
    /// caller's certificate decide what it can download.
    enum Part {
        SHARED,
        GATEWAYS;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The files that one node has.
    interface Pieces {
        Optional<byte[]> piece(Part part, Digest digest, long offset) throws IOException, InterruptedException;
    }

    /// Requests the piece of a file that starts at the offset.
    @RequiredFields
    public record PieceRequest(Digest digest, long offset) {}

    /// @param bytes empty if the node lacks the file
    public record RevisionPiece(Optional<byte[]> bytes) {}

    private ContentCalls() {}

    static void addTo(NodeProtocol protocol) {
        for (Part part : Part.values()) protocol.add(call(part));
        protocol.addClient(
                Pieces.class,
                "revisions",
                node -> (part, digest, offset) -> node.call(call(part), new PieceRequest(digest, offset), TIMEOUT)
                        .bytes());
    }

    private static NodeCall<PieceRequest, RevisionPiece> call(Part part) {
        Set<Role> roles = switch (part) {
            case SHARED -> NodeCall.ANY;
            case GATEWAYS -> NodeCall.GATEWAYS;
        };
        return new NodeCall<>(
                "/v1/revisions/" + part.word(),
                roles,
                roles,
                PieceRequest.class,
                RevisionPiece.class,
                (server, _, request) ->
                        new RevisionPiece(server.api(Pieces.class).piece(part, request.digest(), request.offset())));
    }
}
