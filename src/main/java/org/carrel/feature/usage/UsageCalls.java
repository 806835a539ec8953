package org.carrel.feature.usage;

import static org.carrel.peer.rpc.NodeCall.ANY;
import static org.carrel.peer.rpc.NodeCall.GATEWAYS;

import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeProtocol;

/// The calls between nodes that read a usage ledger.
public final class UsageCalls {
    public static final NodeCall<UsageMessages.Request, UsageMessages.Lines> USAGE = new NodeCall<>(
            "/v1/usage",
            GATEWAYS,
            ANY,
            UsageMessages.Request.class,
            UsageMessages.Lines.class,
            (server, _, request) ->
                    new UsageMessages.Lines(server.api(NodeLedger.class).tally(request.query())));

    public static final NodeCall<UsageMessages.MachineFactsRequest, UsageMessages.MachineFactsResponse>
            RENTED_MACHINES = new NodeCall<>(
                    "/v1/rented-machines",
                    GATEWAYS,
                    ANY,
                    UsageMessages.MachineFactsRequest.class,
                    UsageMessages.MachineFactsResponse.class,
                    (server, _, request) -> UsageMessages.MachineFactsResponse.of(
                            server.api(NodeLedger.class).machines(request.from(), request.until(), request.told())));

    private UsageCalls() {}

    public static void addTo(NodeProtocol protocol) {
        protocol.add(USAGE, RENTED_MACHINES);
        protocol.addClient(NodeLedger.class, "usage ledger", RemoteLedger::new);
    }
}
