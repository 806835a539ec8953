package org.carrel.support;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.usage.api.ResourceConsumption;
import org.carrel.feature.usage.api.UsageCategory;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.feature.usage.model.UsageAggregator;
import org.carrel.feature.usage.model.UsagePeriod;

/// Fixed usage data of two users for yesterday. One of the three nodes is reported as unreachable.
public final class SampleUsage implements UsageReports {
    private static final Instant YESTERDAY =
            FakeAgent.NOW.truncatedTo(ChronoUnit.DAYS).minus(Duration.ofDays(1));
    private static final List<UsagePeriod> PERIODS = List.of(
            period("a1", 8 * 60, 1, UsageCategory.BOOTING, "ada", "faithful"),
            period("a1", 8 * 60 + 1, 90, UsageCategory.USED, "ada", "faithful"),
            period("a1", 8 * 60 + 91, 30, UsageCategory.IDLE, "ada", "faithful"),
            period("b1", 23 * 60, 120, UsageCategory.USED, "ben", "notebook"),
            period("w1", 0, 600, UsageCategory.WARM, "_app.faithful", "faithful"));

    private static UsagePeriod period(
            String session, int minute, int minutes, UsageCategory use, String owner, String app) {
        Instant from = YESTERDAY.plus(Duration.ofMinutes(minute));
        return new UsagePeriod(
                new UsagePeriod.Subject(session, false),
                from,
                from.plus(Duration.ofMinutes(minutes)),
                use,
                Owner.parse(owner),
                owner.equals("ada") ? Set.of("stats", "staff") : Set.of(),
                new AppId(app),
                "n1",
                "process",
                new ResourceConsumption(minutes * 30_000L, minutes * 60L * 1024, minutes * 1000L));
    }

    @Override
    public Report report(UsageQuery usageQuery) {
        UsageAggregator tally = new UsageAggregator(usageQuery);
        PERIODS.forEach(tally::add);
        return new Report(tally.lines(), Set.of(new NodeName("n3")));
    }
}
