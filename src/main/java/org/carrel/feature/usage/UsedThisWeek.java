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
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.By;
import org.carrel.domain.user.Owner;
import org.carrel.feature.usage.api.UsageReports.Report;
import org.carrel.session.UsedTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What quotas are held against: the machines' word and, where there is one, that of their database. The machines
/// know the last minute; the database knows those that are gone. Neither tells of more than was used, so of each
/// app the larger sum holds.
public final class UsedThisWeek implements UsedTime {
    private static final Logger log = LoggerFactory.getLogger(UsedThisWeek.class);
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final AllLedgers machines;
    private final Optional<CentralLedger> central;
    private final InstantSource time;
    private final ZoneId zone;
    private final Duration patience;

    /// @param zone in which weeks begin
    public UsedThisWeek(AllLedgers machines, Optional<CentralLedger> central, InstantSource time, ZoneId zone) {
        this(machines, central, time, zone, PATIENCE);
    }

    UsedThisWeek(
            AllLedgers machines, Optional<CentralLedger> central, InstantSource time, ZoneId zone, Duration patience) {
        this.patience = patience;
        this.machines = machines;
        this.central = central;
        this.time = time;
        this.zone = zone;
    }

    @Override
    public Used thisWeek(Owner who) throws InterruptedException {
        CalendarWeek week = CalendarWeek.of(time.instant(), zone);
        UsageQuery usageQuery =
                new UsageQuery(By.APP, List.of(week.from(), week.until()), false, Optional.of(who), Optional.empty());
        long deadline = System.nanoTime() + patience.toNanos();
        FutureTask<List<Tally.Line>> copied = new FutureTask<>(() -> copied(usageQuery));
        Thread.ofVirtual().name("quota-database").start(copied);
        try {
            Report told = machines.report(usageQuery, patience);
            Map<String, Duration> byApp = new HashMap<>();
            for (List<Tally.Line> lines : List.of(told.lines(), within(deadline, copied)))
                for (Tally.Line line : lines)
                    byApp.merge(line.name(), line.sums().somebodys(), (a, b) -> a.compareTo(b) > 0 ? a : b);
            return new Used(byApp, week, told.silent());
        } finally {
            copied.cancel(true);
        }
    }

    /// One that is known to be away keeps nobody waiting.
    private List<Tally.Line> copied(UsageQuery usageQuery) throws IOException {
        Optional<CentralLedger> present = central.filter(it -> it.trouble().isEmpty());
        return present.isPresent() ? present.get().report(usageQuery).lines() : List.of();
    }

    private static List<Tally.Line> within(long deadline, FutureTask<List<Tally.Line>> copied)
            throws InterruptedException {
        try {
            return copied.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException away) {
            log.info("could not read usage from the ledger database cause=\"{}\"", away.toString());
            return List.of();
        }
    }
}
