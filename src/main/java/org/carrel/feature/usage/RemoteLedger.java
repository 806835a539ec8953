package org.carrel.feature.usage;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.MachinePeriods;
import org.carrel.feature.usage.model.MachineUsageRecords;
import org.carrel.peer.rpc.RemoteNode;

/// Reads the usage ledger of another node.
record RemoteLedger(RemoteNode node) implements NodeLedger {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Override
    public List<UsageLine> tally(UsageQuery query) throws IOException, InterruptedException {
        return node.call(UsageCalls.USAGE, UsageMessages.Request.of(query), TIMEOUT)
                .lines();
    }

    @Override
    public MachineUsageRecords machines(Instant from, Instant until, List<MachinePeriods.FinishedRun> runs)
            throws IOException, InterruptedException {
        return node.callAndDecode(
                UsageCalls.RENTED_MACHINES,
                new UsageMessages.MachineFactsRequest(from, until, runs),
                TIMEOUT,
                UsageMessages.MachineFactsResponse::facts);
    }
}
