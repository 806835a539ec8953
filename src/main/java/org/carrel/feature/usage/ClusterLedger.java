package org.carrel.feature.usage;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.Nodes.Responses;
import org.carrel.cluster.view.Views;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;
import org.carrel.feature.usage.model.MachineUsageRecords;
import org.carrel.feature.usage.model.UsageAggregator;

/// Queries the usage ledgers of all nodes concurrently and combines the results. If a node is unreachable or times out,
/// the report omits that node's data and lists its name.
public record ClusterLedger(Views views, Nodes nodes) implements UsageReports {
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(15);

    @Override
    public Report report(UsageQuery usageQuery) throws InterruptedException {
        if (!usageQuery.machines())
            return combine(usageQuery, nodes.all(views.current(), REPORT_TIMEOUT, tallyOf(usageQuery)));
        Responses<MachineUsageRecords> responses = machines(usageQuery.from(), usageQuery.until(), List.of());
        UsageAggregator tally = new UsageAggregator(usageQuery);
        tally.add(
                responses.answers().values().stream().reduce(MachineUsageRecords.NOTHING, MachineUsageRecords::merge));
        return new Report(tally.lines(), responses.unreachable());
    }

    /// Reports the usage of sessions without waiting for joining nodes, so that a quota check delays no start.
    Report reportNow(UsageQuery usageQuery, Duration timeout) throws InterruptedException {
        return combine(usageQuery, nodes.listedIn(views.current(), timeout, tallyOf(usageQuery)));
    }

    /// Returns a ledger for background work, which waits for no joining node.
    ClusterLedger withoutWaiting() {
        return new ClusterLedger(views, nodes.withoutWaiting());
    }

    private static Nodes.Query<List<UsageLine>> tallyOf(UsageQuery usageQuery) {
        return node -> node.api(NodeLedger.class).tally(usageQuery);
    }

    private static Report combine(UsageQuery usageQuery, Responses<List<UsageLine>> responses) {
        UsageAggregator tally = new UsageAggregator(usageQuery);
        responses.answers().values().forEach(tally::add);
        return new Report(tally.lines(), responses.unreachable());
    }

    /// @param runsToShare finished runs of cloud instances to send with the query, because the other nodes may not
    ///     have them yet
    Responses<MachineUsageRecords> machines(Instant from, Instant until, List<FinishedRun> runsToShare)
            throws InterruptedException {
        return nodes.all(
                views.current(),
                REPORT_TIMEOUT,
                node -> node.api(NodeLedger.class).machines(from, until, runsToShare));
    }
}
