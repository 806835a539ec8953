package org.carrel.feature.usage;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.usage.api.UsageCategory;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.GroupBy;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.feature.usage.api.UsageReports.Report;
import org.carrel.feature.usage.api.UsageSums;
import org.carrel.feature.usage.model.ReportInterval;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Parameter.Type;

/// Provides the REST endpoint for usage reports. Administrators see the usage of all users, and other users see only
/// their own.
/// @param zone the time zone that determines day boundaries
public record UsageResources(UsageReports reports, InstantSource time, ZoneId zone) {
    /// The path of the REST endpoint for usage reports.
    public static final String USAGE = ApiProtocol.ROOT + "/usage";

    public List<Route> routes() {
        return List.of(Route.get(USAGE, "usage", "Get a usage report with hours, CPU, memory and cost")
                .requires(AccessRule.USE)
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
                        Type.BOOLEAN,
                        "report the usage of cloud machines instead of sessions (administrators only)")
                .answers(200, UsageInfo.class, "the usage totals")
                .fails(503, "the database of the usage ledger is not responding")
                .handledBy(this::report));
    }

    private Answer report(ApiCall apiCall) throws InterruptedException {
        GroupBy by = enumParameter(apiCall, "by", GroupBy.values(), GroupBy::word, GroupBy.USER);
        ReportInterval step =
                enumParameter(apiCall, "step", ReportInterval.values(), ReportInterval::word, ReportInterval.NONE);
        LocalDate today = LocalDate.ofInstant(time.instant(), zone);
        LocalDate last = apiCall.day("to").orElse(today);
        LocalDate first = apiCall.day("from").orElse(last.withDayOfMonth(1));
        if (last.isBefore(first))
            throw apiCall.refuse(
                    400, Message.of("usage.reversed", "to: must not be earlier than the `from` date, {first}", first));
        List<Instant> edges = step.edges(first, last, zone);
        if (edges.size() > UsageQuery.MAX_EDGES)
            throw apiCall.refuse(
                    400,
                    Message.of(
                            "usage.too-many-periods",
                            "step: the report would have more than 1000 periods; use a larger step or a"
                                    + " shorter date range"));
        boolean machines = apiCall.flag("machines");
        if (machines && !apiCall.caller().isAdmin())
            throw apiCall.refuse(403, "machines: only administrators can view the usage of cloud machines");
        UsageQuery usageQuery = new UsageQuery(by, edges, machines, user(apiCall), apiCall.value("app", AppId::new));
        try {
            return ApiCall.json(200, info(usageQuery, reports.report(usageQuery)));
        } catch (IOException unavailable) {
            throw apiCall.refuse(
                    503,
                    unavailable.getMessage() + "; no usage data is lost; try again when the database is available");
        }
    }

    private static Optional<Owner> user(ApiCall apiCall) {
        Optional<Owner> requested = apiCall.value("user", Owner::parse);
        Owner caller = apiCall.caller().user();
        if (apiCall.caller().isAdmin()) return requested;
        if (requested.filter(user -> !user.equals(caller)).isPresent())
            throw apiCall.refuse(403, "user: only administrators can view the usage of other users");
        return Optional.of(caller);
    }

    private static <T> T enumParameter(
            ApiCall apiCall, String name, T[] known, Function<T, String> nameOf, T defaultValue) {
        Optional<String> given = apiCall.parameter(name);
        if (given.isEmpty()) return defaultValue;
        return Arrays.stream(known)
                .filter(one -> nameOf.apply(one).equals(given.get()))
                .findFirst()
                .orElseThrow(() -> apiCall.refuse(
                        400,
                        name + ": must be one of "
                                + Arrays.stream(known).map(nameOf).collect(Collectors.joining(", "))));
    }

    private UsageInfo info(UsageQuery usageQuery, Report report) {
        return new UsageInfo(
                usageQuery.from(),
                usageQuery.until(),
                ApiProtocol.zoneId(zone),
                usageQuery.by().word(),
                report.lines().stream().map(line -> line(usageQuery, line)).toList(),
                report.unreachable().stream().map(NodeName::value).sorted().toList());
    }

    private static UsageInfo.Line line(UsageQuery usageQuery, UsageLine line) {
        UsageSums sums = line.sums();
        return new UsageInfo.Line(
                line.name(),
                usageQuery.edges().get(line.slot()),
                usageQuery.edges().get(line.slot() + 1),
                seconds(sums, UsageCategory.WAITING),
                seconds(sums, UsageCategory.BOOTING),
                seconds(sums, UsageCategory.WARM),
                seconds(sums, UsageCategory.USED),
                seconds(sums, UsageCategory.IDLE),
                sums.drawn().cpuMillis() / 1000.0,
                sums.drawn().memoryMibSeconds() / (1024 * 3600.0),
                sums.drawn().money() / 1e6,
                sums.starts(),
                sums.waitedMillis() / 1000.0);
    }

    private static double seconds(UsageSums sums, UsageCategory use) {
        return sums.time(use).toMillis() / 1000.0;
    }
}
