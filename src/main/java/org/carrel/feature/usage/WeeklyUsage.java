package org.carrel.feature.usage;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.domain.quota.CalendarWeek;
import org.carrel.domain.user.Owner;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.GroupBy;
import org.carrel.feature.usage.api.UsageReports.Report;
import org.carrel.session.UsedTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Computes a user's usage in the current week for quota checks. There are two sources:
/// * The nodes have the latest data.
/// * The optional central database also has the data of removed nodes.
///
/// Either source can miss usage, but neither can overstate it. For each app, the larger of the two totals is therefore
/// used.
public record WeeklyUsage(
        ClusterLedger nodes, Optional<CentralLedger> central, InstantSource time, ZoneId zone, Duration timeout)
        implements UsedTime {
    private static final Logger log = LoggerFactory.getLogger(WeeklyUsage.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// @param zone the time zone that determines when a week starts
    public WeeklyUsage(ClusterLedger nodes, Optional<CentralLedger> central, InstantSource time, ZoneId zone) {
        this(nodes, central, time, zone, TIMEOUT);
    }

    @Override
    public Used thisWeek(Owner owner) throws InterruptedException {
        CalendarWeek week = CalendarWeek.of(time.instant(), zone);
        UsageQuery usageQuery = new UsageQuery(
                GroupBy.APP, List.of(week.from(), week.until()), false, Optional.of(owner), Optional.empty());
        long deadline = System.nanoTime() + timeout.toNanos();
        FutureTask<List<UsageLine>> centralQuery = new FutureTask<>(() -> queryCentral(usageQuery));
        Thread.ofVirtual().name("quota-database").start(centralQuery);
        try {
            Report report = nodes.reportNow(usageQuery, timeout);
            Map<String, Duration> byApp = new HashMap<>();
            for (List<UsageLine> lines : List.of(report.lines(), awaitUntil(deadline, centralQuery)))
                for (UsageLine line : lines)
                    byApp.merge(line.name(), line.sums().assignedTime(), (a, b) -> a.compareTo(b) > 0 ? a : b);
            return new Used(byApp, week, report.unreachable());
        } finally {
            centralQuery.cancel(true);
        }
    }

    /// Queries the central database. If the database is known to be unavailable, returns an empty list without
    /// waiting.
    private List<UsageLine> queryCentral(UsageQuery usageQuery) throws IOException {
        Optional<CentralLedger> present = central.filter(it -> it.problem().isEmpty());
        return present.isPresent() ? present.get().report(usageQuery).lines() : List.of();
    }

    private static List<UsageLine> awaitUntil(long deadline, FutureTask<List<UsageLine>> centralQuery)
            throws InterruptedException {
        try {
            return centralQuery.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException unavailable) {
            log.info("could not read usage from the ledger database cause=\"{}\"", unavailable.toString());
            return List.of();
        }
    }
}
