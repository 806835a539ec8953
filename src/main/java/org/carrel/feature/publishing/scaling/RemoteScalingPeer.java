package org.carrel.feature.publishing.scaling;

import java.io.IOException;
import java.time.Duration;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeMessages;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.peer.rpc.RemoteNode;
import org.carrel.peer.transport.ErrorResponse;

/// Calls the [ScalingPeer] of another gateway.
public record RemoteScalingPeer(RemoteNode node) implements ScalingPeer {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final NodeCall<NodeMessages.Nothing, CoordinateResponse> COORDINATE = new NodeCall<>(
            "/v1/published/scale",
            NodeCall.GATEWAYS,
            NodeCall.GATEWAYS,
            NodeMessages.Nothing.class,
            CoordinateResponse.class,
            (server, _, _) ->
                    new CoordinateResponse(server.api(ScalingPeer.class).coordinate()));

    private static final NodeCall<Instructions, LoadReport> EXCHANGE = new NodeCall<>(
            "/v1/published/load",
            NodeCall.GATEWAYS,
            NodeCall.GATEWAYS,
            Instructions.class,
            LoadReport.class,
            (server, _, request) -> server.api(ScalingPeer.class).exchange(request));

    /// The result of [ScalingPeer#coordinate].
    public record CoordinateResponse(boolean accepted) {}

    public static void addTo(NodeProtocol protocol) {
        protocol.add(COORDINATE, EXCHANGE);
        protocol.addClient(ScalingPeer.class, "published APIs", RemoteScalingPeer::new);
    }

    @Override
    public boolean coordinate() throws IOException, InterruptedException {
        return node.call(COORDINATE, new NodeMessages.Nothing(), TIMEOUT).accepted();
    }

    @Override
    public LoadReport exchange(Instructions instructions) throws IOException, InterruptedException {
        try {
            return node.call(EXCHANGE, instructions, TIMEOUT);
        } catch (ErrorResponse error) {
            // COMPAT(c597d6f5): A gateway of an earlier version forwards no calls to APIs.
            if (error.isUnknownCall()) return LoadReport.EMPTY;
            throw error;
        }
    }
}
