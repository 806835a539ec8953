package org.carrel.feature.usage;

import static org.carrel.cluster.rpc.NodeCall.AGENTS;
import static org.carrel.cluster.rpc.NodeCall.ANY;
import static org.carrel.cluster.rpc.NodeCall.GATEWAYS;

import java.io.IOException;
import org.carrel.cluster.rpc.NodeCall;
import org.carrel.cluster.rpc.NodeProtocol;
import org.carrel.cluster.rpc.NodeServer;
import org.carrel.cluster.rpc.Words.Nothing;
import org.carrel.cluster.trust.Peer;

/// The calls between nodes that read a usage ledger.
public final class UsageCalls {
    public static final NodeCall<UsageWords.Ask, UsageWords.Lines> USAGE =
            new NodeCall<>("/v1/usage", GATEWAYS, ANY, UsageWords.Ask.class, UsageWords.Lines.class, UsageCalls::usage);

    public static final NodeCall<UsageWords.Know, UsageWords.Facts> RENTED_MACHINES = new NodeCall<>(
            "/v1/rented-machines",
            GATEWAYS,
            ANY,
            UsageWords.Know.class,
            UsageWords.Facts.class,
            UsageCalls::rentedMachines);


private UsageCalls() {}

public static void addTo(NodeProtocol protocol) {
protocol.add(USAGE, RENTED_MACHINES);
protocol.addClient(NodeLedger.class, "usage ledger", RemoteLedger::new);
}

private static UsageWords.Lines usage(NodeServer server, Peer peer, UsageWords.Ask request) throws IOException, InterruptedException {
        return new UsageWords.Lines(server.api(NodeLedger.class).tally(request.query()));
    }

private static UsageWords.Facts rentedMachines(NodeServer server, Peer peer, UsageWords.Know request) throws IOException, InterruptedException {
        return UsageWords.Facts.of(server.api(NodeLedger.class).machines(request.from(), request.until(), request.told()));
    }

    
}
