package org.carrel.feature.branches;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.session.agent.source.CheckoutStatus;

/// Reads the state of the branches on one node, which may be local or remote.
interface BranchReports {
    NodeCall<Request, Report> CALL = new NodeCall<>(
            "/v1/branches",
            NodeCall.GATEWAYS,
            NodeCall.ANY,
            Request.class,
            Report.class,
            (server, _, _) -> server.api(BranchReports.class).report());

    Duration TIMEOUT = Duration.ofSeconds(5);

    /// The request has no parameters.
    record Request() {}

    /// @param keys the branches that the node can look up
    /// @param checkouts the branches whose sessions the node runs, by key
    record Report(Set<String> keys, Map<String, CheckoutStatus> checkouts) {}

    Report report() throws IOException, InterruptedException;
}
