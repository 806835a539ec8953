package org.carrel.feature.fronts.service;

import static org.carrel.peer.rpc.NodeCall.ANY;
import static org.carrel.peer.rpc.NodeCall.GATEWAYS;

import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeMessages.Nothing;
import org.carrel.peer.rpc.NodeProtocol;

/// The calls between nodes that list and end the connections of TCP fronts.
public final class ConnectionCalls {
    public static final NodeCall<Nothing, ConnectionMessages.Answer> CONNECTIONS = new NodeCall<>(
            "/v1/connections",
            GATEWAYS,
            ANY,
            Nothing.class,
            ConnectionMessages.Answer.class,
            (server, _, _) -> ConnectionMessages.Answer.of(
                    server.api(NodeConnections.class).connections()));

    public static final NodeCall<ConnectionMessages.End, ConnectionMessages.Ended> END_CONNECTION = new NodeCall<>(
            "/v1/end-connection",
            GATEWAYS,
            ANY,
            ConnectionMessages.End.class,
            ConnectionMessages.Ended.class,
            (server, _, request) -> new ConnectionMessages.Ended(
                    server.api(NodeConnections.class).endConnection(request.pid())));

    private ConnectionCalls() {}

    public static void addTo(NodeProtocol protocol) {
        protocol.add(CONNECTIONS, END_CONNECTION);
        protocol.addClient(NodeConnections.class, "fronts", RemoteNodeConnections::new);
    }
}
