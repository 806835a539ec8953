package org.carrel.feature.pools.service;

import static org.carrel.peer.rpc.NodeCall.GATEWAYS;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import org.carrel.cluster.trust.Peer;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.peer.rpc.NodeServer;

/// The call with which a gateway uses a pool that another node manages.
public final class PoolCalls {
    /// Runs a pool operation on the node that manages the pool. That node must be a gateway, because its response
    /// determines where users' traffic goes.
    public static final NodeCall<PoolMessages.Request, JsonNode> POOLS = new NodeCall<>(
            "/v1/pools", GATEWAYS, GATEWAYS, PoolMessages.Request.class, JsonNode.class, PoolCalls::pools);

    private PoolCalls() {}

    public static void addTo(NodeProtocol protocol) {
        protocol.add(POOLS);
        protocol.addClient(Pools.class, "pools", RemotePools::new);
    }

    private static JsonNode pools(NodeServer server, Peer peer, PoolMessages.Request request)
            throws IOException, InterruptedException {
        return PoolMessages.handle(server.api(Pools.class), request);
    }
}
