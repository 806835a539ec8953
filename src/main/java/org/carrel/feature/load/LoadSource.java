package org.carrel.feature.load;

import java.io.IOException;
import java.time.Duration;
import org.carrel.peer.rpc.NodeCall;

/// Reads the load history of one node, which may be local or remote.
interface LoadSource {
    NodeCall<LoadQuery, LoadHistory> CALL = new NodeCall<>(
            "/v1/load-history",
            NodeCall.GATEWAYS,
            NodeCall.ANY,
            LoadQuery.class,
            LoadHistory.class,
            (server, _, query) -> server.api(LoadSource.class).read(query));

    Duration TIMEOUT = Duration.ofSeconds(5);

    LoadHistory read(LoadQuery query) throws IOException, InterruptedException;
}
