package org.carrel.feature.usage;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.MachinePeriods;
import org.carrel.feature.usage.model.MachineUsageRecords;

/// The usage ledger of one node, which can be this node or another one.
public interface NodeLedger {
    /// The maximum number of machine runs in one call. The newest runs are sent.
    int MAX_RUNS = 200;

    /// Adds up the usage of the node's own sessions.
    List<UsageLine> tally(UsageQuery query) throws IOException, InterruptedException;

    /// Returns what the ledger has recorded about rented machines in a period.
    /// @param runs machine runs for the node to store. Every node stores every run, so that none is lost with a
    ///     node.
    MachineUsageRecords machines(Instant from, Instant until, List<MachinePeriods.FinishedRun> runs)
            throws IOException, InterruptedException;
}
