package org.carrel.feature.pools.service;

import static org.carrel.cluster.rpc.NodeCall.AGENTS;
import static org.carrel.cluster.rpc.NodeCall.ANY;
import static org.carrel.cluster.rpc.NodeCall.GATEWAYS;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import org.carrel.cluster.rpc.NodeCall;
import org.carrel.cluster.rpc.NodeProtocol;
import org.carrel.cluster.rpc.NodeServer;
import org.carrel.cluster.rpc.Words.Nothing;
import org.carrel.cluster.trust.Peer;

/// The call with which a gateway uses a pool that another node manages.
public final class PoolCalls {
    /// where a pool's machines are decides where users are led
    public static final NodeCall<PoolWords.Ask, JsonNode> POOLS =
            new NodeCall<>("/v1/pools", GATEWAYS, GATEWAYS, PoolWords.Ask.class, JsonNode.class, PoolCalls::pools);


private PoolCalls() {}

public static void addTo(NodeProtocol protocol) {
protocol.add(POOLS);
protocol.addClient(Pools.class, "pools", RemotePools::new);
}

private static JsonNode pools(NodeServer server, Peer peer, PoolWords.Ask request) throws IOException, InterruptedException {
        return PoolWords.answer(server.api(Pools.class), request);
    }

    
}
