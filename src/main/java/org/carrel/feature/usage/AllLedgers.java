package org.carrel.feature.usage;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.Nodes.Heard;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.cluster.view.Views;

/// Adds up what every machine's ledger says. All are asked at once; who is out of reach isn't asked, and is named
/// with those who don't answer in time.
public final class AllLedgers implements UsageReports {
    private static final Duration REPORT_PATIENCE = Duration.ofSeconds(15);

    private final Views views;
    private final Nodes nodes;

    public AllLedgers(Views views, Nodes nodes) {
        this.views = views;
        this.nodes = nodes;
    }

    @Override
    public Report report(UsageQuery usageQuery) throws InterruptedException {
        return report(usageQuery, REPORT_PATIENCE);
    }

    Report report(UsageQuery usageQuery, Duration patience) throws InterruptedException {
        Tally tally = new Tally(usageQuery);
        if (usageQuery.machines()) {
            Heard<MachineFacts> heard = machines(usageQuery.from(), usageQuery.until(), List.of());
            tally.add(heard.answers().values().stream().reduce(MachineFacts.NOTHING, MachineFacts::and));
            return new Report(tally.lines(), heard.silent());
        }
        Heard<List<Tally.Line>> heard = nodes.all(views.current(), patience, node -> node.api(NodeLedger.class).tally(usageQuery));
        heard.answers().values().forEach(tally::add);
        return new Report(tally.lines(), heard.silent());
    }

    /// @param told runs that others may not know yet
    Heard<MachineFacts> machines(Instant from, Instant until, List<Ran> told) throws InterruptedException {
        return nodes.all(views.current(), REPORT_PATIENCE, node -> node.api(NodeLedger.class).machines(from, until, told));
    }
}
