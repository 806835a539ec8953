package org.carrel.feature.usage;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.carrel.cluster.rpc.RemoteNode;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.MachinePeriods;

/// Reads the usage ledger of another node.
record RemoteLedger(RemoteNode node) implements NodeLedger {
private static final Duration TIMEOUT = Duration.ofSeconds(10);

@Override public List<Tally.Line> tally(UsageQuery query) throws IOException, InterruptedException { return node.call(UsageCalls.USAGE, UsageWords.Ask.of(query), TIMEOUT).lines(); }

@Override public MachineFacts machines(Instant from, Instant until, List<MachinePeriods.Ran> runs) throws IOException, InterruptedException { return node.ask(UsageCalls.RENTED_MACHINES, new UsageWords.Know(from, until, runs), TIMEOUT, UsageWords.Facts::facts); }
}
