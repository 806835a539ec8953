package org.carrel.support;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.usage.api.Drawn;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.Use;
import org.carrel.domain.user.Owner;
import org.carrel.feature.usage.api.UsageReports;

/// What two users did yesterday, told by two of three machines.
public final class SampleUsage implements UsageReports {
    private static final Instant YESTERDAY =
            FakeAgent.NOW.truncatedTo(ChronoUnit.DAYS).minus(Duration.ofDays(1));
    private static final List<UsagePeriod> SPELLS = List.of(
            spell("a1", 8 * 60, 1, Use.BOOTING, "ada", "faithful"),
            spell("a1", 8 * 60 + 1, 90, Use.USED, "ada", "faithful"),
            spell("a1", 8 * 60 + 91, 30, Use.IDLE, "ada", "faithful"),
            spell("b1", 23 * 60, 120, Use.USED, "ben", "notebook"),
            spell("w1", 0, 600, Use.WARM, "_app.faithful", "faithful"));

    private static UsagePeriod spell(String session, int minute, int minutes, Use use, String owner, String app) {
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
                new Drawn(minutes * 30_000L, minutes * 60L * 1024, minutes * 1000L));
    }

    @Override
    public Report report(UsageQuery usageQuery) {
        Tally tally = new Tally(usageQuery);
        SPELLS.forEach(tally::add);
        return new Report(tally.lines(), Set.of(new NodeName("n3")));
    }
}
