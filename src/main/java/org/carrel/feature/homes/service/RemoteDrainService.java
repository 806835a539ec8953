package org.carrel.feature.homes.service;

import static org.carrel.peer.rpc.NodeCall.ANY;
import static org.carrel.peer.rpc.NodeCall.GATEWAYS;

import java.io.IOException;
import java.time.Duration;
import org.carrel.api.DrainInfo;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeMessages.Nothing;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.peer.rpc.RemoteNode;

/// A client for the `DrainService` of another node.
public record RemoteDrainService(RemoteNode node) implements DrainService {
    /// The other node asks all nodes for their replicas, and may read its disk.
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final NodeCall<Nothing, DrainInfo> STATUS = new NodeCall<>(
            "/v1/home/drain-status",
            GATEWAYS,
            ANY,
            Nothing.class,
            DrainInfo.class,
            (server, _, _) -> server.api(DrainService.class).status());

    private static final NodeCall<Nothing, DrainInfo> EVACUATE = new NodeCall<>(
            "/v1/home/evacuate",
            GATEWAYS,
            ANY,
            Nothing.class,
            DrainInfo.class,
            (server, _, _) -> server.api(DrainService.class).evacuate());

    public static void addTo(NodeProtocol protocol) {
        protocol.add(STATUS, EVACUATE);
        protocol.addClient(DrainService.class, "evacuation service", RemoteDrainService::new);
    }

    @Override
    public DrainInfo status() throws IOException, InterruptedException {
        return node.call(STATUS, new Nothing(), TIMEOUT);
    }

    @Override
    public DrainInfo evacuate() throws IOException, InterruptedException {
        return node.call(EVACUATE, new Nothing(), TIMEOUT);
    }
}
