package org.carrel.feature.usage;

import java.io.IOException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.usage.api.Sums;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.By;
import org.carrel.feature.usage.api.UsageReports.Report;
import org.carrel.feature.usage.model.Step;
import org.carrel.feature.usage.model.Use;
import org.carrel.web.api.ApiWords;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;

/// The ledger: administrators see everybody's part of it, all others their own.
public final class UsageResources {
    private final UsageDesk desk;

    public UsageResources(UsageDesk desk) {
        this.desk = desk;
    }

    public List<Route> routes() {
        return List.of(Route.get(ApiWords.USAGE, "usage", "Get a usage report with hours, CPU, memory and cost")
                .to(AccessRule.USE)
                .parameter(
                        "by",
                        Type.TEXT,
                        "group the report rows by `user` (the default), `group`, `app`, `place` or `all`")
                .parameter(
                        "from",
                        Type.TEXT,
                        "start the report on this date, such as 2026-12-01. The"
                                + " default is the first day of the month in which the report ends")
                .parameter("to", Type.TEXT, "include usage up to the end of this date. The default is today")
                .parameter(
                        "step",
                        Type.TEXT,
                        "split the report into one row per interval: `none`"
                                + " (the default), `hour`, `day`, `week` or `month`")
                .parameter(
                        "user",
                        Type.TEXT,
                        "report only this user's usage; users who are not administrators see only their own usage")
                .parameter("app", Type.TEXT, "report only the usage of this app or pool")
                .parameter(
                        "machines",
                        Type.YES_OR_NO,
                        "report the usage of cloud machines instead of sessions (administrators only)")
                .answers(200, new Shape.Record(UsageInfo.class), "the usage totals")
                .fails(503, "the database of the usage ledger is not responding")
                .by(this::report));
    }

    private Answer report(ApiCall apiCall) throws InterruptedException {
        By by = word(apiCall, "by", By.values(), By::word, By.USER);
        Step step = word(apiCall, "step", Step.values(), Step::word, Step.NONE);
        LocalDate today = LocalDate.ofInstant(desk.time().instant(), desk.zone());
        LocalDate last = apiCall.day("to").orElse(today);
        LocalDate first = apiCall.day("from").orElse(last.withDayOfMonth(1));
        if (last.isBefore(first)) throw apiCall.refuse(400, "to: must not be earlier than the `from` date, " + first);
        List<Instant> edges = step.edges(first, last, desk.zone());
        if (edges.size() > UsageQuery.EDGES_MOST)
            throw apiCall.refuse(
                    400,
                    "step: the report would have more than 1000 periods;"
                            + " use a larger step or a shorter date range");
        boolean machines = apiCall.flag("machines");
        if (machines && !apiCall.asker().isAdmin())
            throw apiCall.refuse(403, "machines: only administrators can view the usage of cloud machines");
        UsageQuery usageQuery = new UsageQuery(by, edges, machines, user(apiCall), apiCall.value("app", AppId::new));
        try {
            return ApiCall.json(200, info(usageQuery, desk.reports().report(usageQuery)));
        } catch (IOException away) {
            throw apiCall.refuse(
                    503, away.getMessage() + "; no usage data is lost; try again when the database is available");
        }
    }

    private static Optional<Owner> user(ApiCall apiCall) {
        Optional<Owner> wanted = apiCall.value("user", Owner::parse);
        Owner asker = apiCall.asker().user();
        if (apiCall.asker().isAdmin()) return wanted;
        if (wanted.filter(user -> !user.equals(asker)).isPresent())
            throw apiCall.refuse(403, "user: only administrators can view the usage of other users");
        return Optional.of(asker);
    }

    private static <T> T word(ApiCall apiCall, String name, T[] known, Function<T, String> word, T otherwise) {
        Optional<String> given = apiCall.parameter(name);
        if (given.isEmpty()) return otherwise;
        return Arrays.stream(known)
                .filter(one -> word.apply(one).equals(given.get()))
                .findFirst()
                .orElseThrow(() -> apiCall.refuse(
                        400,
                        name + ": must be one of "
                                + Arrays.stream(known).map(word).collect(Collectors.joining(", "))));
    }

    private UsageInfo info(UsageQuery usageQuery, Report report) {
        return new UsageInfo(
                usageQuery.from(),
                usageQuery.until(),
                UsageInfo.zone(desk.zone()),
                usageQuery.by().word(),
                report.lines().stream().map(line -> line(usageQuery, line)).toList(),
                report.silent().stream().map(NodeName::value).sorted().toList());
    }

    private static UsageInfo.Line line(UsageQuery usageQuery, Tally.Line line) {
        Sums sums = line.sums();
        return new UsageInfo.Line(
                line.name(),
                usageQuery.edges().get(line.slot()),
                usageQuery.edges().get(line.slot() + 1),
                seconds(sums, Use.WAITING),
                seconds(sums, Use.BOOTING),
                seconds(sums, Use.WARM),
                seconds(sums, Use.USED),
                seconds(sums, Use.IDLE),
                sums.drawn().cpuMillis() / 1000.0,
                sums.drawn().memoryMibSeconds() / (1024 * 3600.0),
                sums.drawn().money() / 1e6,
                sums.starts(),
                sums.waitedMillis() / 1000.0);
    }

    private static double seconds(Sums sums, Use use) {
        return sums.time(use).toMillis() / 1000.0;
    }
}
