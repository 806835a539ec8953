package org.carrel.feature.usage;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.MachinePeriods;
import org.carrel.feature.usage.model.MachineUsageRecords;

/// The usage ledger of one local or remote node.
public interface NodeLedger {
    /// The maximum number of cloud instance runs in one call to `machines`. A caller that has more sends only the
    /// newest.
    int MAX_RUNS = 200;

    /// Adds up the usage of the node's own sessions.
    List<UsageLine> tally(UsageQuery query) throws IOException, InterruptedException;

    /// Stores the given runs, and returns the ledger's records of cloud instances for a time range.
    /// @param runs finished runs of cloud instances. Every node stores every run, so that the runs survive the loss
    ///     of a node.
    MachineUsageRecords machines(Instant from, Instant until, List<MachinePeriods.FinishedRun> runs)
            throws IOException, InterruptedException;
}
