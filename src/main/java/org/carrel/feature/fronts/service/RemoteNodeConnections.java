package org.carrel.feature.fronts.service;

import java.io.IOException;
import java.time.Duration;
import org.carrel.peer.rpc.NodeMessages;
import org.carrel.peer.rpc.RemoteNode;

/// Lists and ends the connections to TCP fronts on another node.
record RemoteNodeConnections(RemoteNode node) implements NodeConnections {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// Ending a process takes several seconds if the process ignores the first signal.
    private static final Duration END_TIMEOUT = Duration.ofSeconds(15);

    @Override
    public FrontConnectionList connections() throws IOException, InterruptedException {
        return node.callAndDecode(
                ConnectionCalls.CONNECTIONS,
                new NodeMessages.Nothing(),
                TIMEOUT,
                ConnectionMessages.Answer::connections);
    }

    @Override
    public boolean endConnection(long pid) throws IOException, InterruptedException {
        return node.call(ConnectionCalls.END_CONNECTION, new ConnectionMessages.End(pid), END_TIMEOUT)
                .found();
    }
}
