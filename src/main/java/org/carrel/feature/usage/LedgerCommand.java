package org.carrel.feature.usage;

import java.io.IOException;
import java.io.PrintStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.domain.text.Csv;
import org.carrel.feature.usage.UsageInfo.Line;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel ledger`, which prints a usage report.
@Command(
        name = "ledger",
        description = {
            "Report usage: hours, CPU, memory and cost.",
            "The report covers the current month unless you specify dates."
                    + " Administrators see the usage of all users; other users see only their own."
        },
        footer = {
            "",
            "Example:",
            "  carrel ledger --by group --from 2026-11-01 --to 2026-11-30",
            "  carrel ledger --by user --step month --from 2026-01-01 --csv > year.csv"
        })
public final class LedgerCommand extends ApiCommand {
    private static final String CSV_HEADER =
            "name,from,until,waiting_seconds,booting_seconds,warm_seconds,used_seconds,"
                    + "idle_seconds,cpu_seconds,memory_gib_hours,money,starts,waited_seconds";
    private static final DateTimeFormatter DAY = DateTimeFormatter.ofPattern("yyyy-MM-dd", Locale.ROOT);

    @Option(
            names = "--by",
            paramLabel = "WHAT",
            description = "Group the report by `user`, `group`, `app`, `place` or `all` (default: `user`).")
    Optional<String> by = Optional.empty();

    @Option(
            names = "--from",
            paramLabel = "DAY",
            description = "First day of the report. The default is the first"
                    + " day of the month that contains the --to date.")
    Optional<String> from = Optional.empty();

    @Option(names = "--to", paramLabel = "DAY", description = "Last day to include in the report (default: today).")
    Optional<String> to = Optional.empty();

    @Option(
            names = "--step",
            paramLabel = "STEP",
            description = "Print a separate row for each `hour`, `day`, `week` or `month`.")
    Optional<String> step = Optional.empty();

    @Option(names = "--user", paramLabel = "NAME", description = "Report only this user's usage.")
    Optional<String> user = Optional.empty();

    @Option(
            names = "--app",
            paramLabel = "APP",
            description = "Report only the usage of this app. With --machines, this option takes a pool name.")
    Optional<String> app = Optional.empty();

    @Option(names = "--machines", description = "Report cloud instance usage instead of session usage.")
    boolean machines;

    @Option(names = "--csv", description = "Print the report as CSV.")
    boolean csv;

    @Override
    public Integer call() throws IOException, CommandException {
        if (csv && server.json) throw new CommandException(ExitCode.USAGE, "--csv and --json cannot be used together.");
        ApiClient client = client();
        boolean ownOnly = user.isEmpty() && !server.canSeeAllUsers(client, environment());
        UsageInfo usage = client.get(UsageResources.USAGE + parameters(), UsageInfo.class);
        if (server.json) printJson(usage);
        else if (csv) printCsv(usage, environment().out());
        else printTable(usage, ownOnly ? "You have no usage in this period." : "No usage was recorded in this period.");
        if (!usage.silent().isEmpty())
            printlnError("warning: the report is incomplete because these nodes did not respond: "
                    + Formatting.clean(String.join(", ", usage.silent())));
        return ExitCode.OK.code();
    }

    private String parameters() {
        List<String> parameters = new ArrayList<>();
        by.ifPresent(value -> parameters.add("by=" + encoded(value)));
        from.ifPresent(value -> parameters.add("from=" + encoded(value)));
        to.ifPresent(value -> parameters.add("to=" + encoded(value)));
        step.ifPresent(value -> parameters.add("step=" + encoded(value)));
        user.ifPresent(value -> parameters.add("user=" + encoded(value)));
        app.ifPresent(value -> parameters.add("app=" + encoded(value)));
        if (machines) parameters.add("machines=true");
        return parameters.isEmpty() ? "" : "?" + String.join("&", parameters);
    }

    private static String encoded(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8);
    }

    private void printTable(UsageInfo usage, String emptyMessage) {
        boolean hasSteps = usage.items().stream()
                .anyMatch(line ->
                        !line.from().equals(usage.from()) || !line.until().equals(usage.until()));
        boolean hasMoney = usage.items().stream().anyMatch(line -> line.money() > 0);
        List<String> titles = new ArrayList<>(List.of(usage.by().toUpperCase(Locale.ROOT)));
        if (hasSteps) titles.add("FROM");
        titles.addAll(List.of("USED", "IDLE", "WARM", "BOOTING", "WAITING", "CPU", "MEMORY", "STARTS", "WAITED"));
        if (hasMoney) titles.add("MONEY");
        List<List<String>> rows = new ArrayList<>();
        ZoneId zone = ZoneId.of(usage.zone());
        for (Line line : usage.items()) rows.add(row(line, zone, hasSteps, hasMoney));
        DateTimeFormatter day = DAY.withZone(zone);
        println(day.format(usage.from()) + " to " + day.format(usage.until().minusMillis(1)));
        if (rows.isEmpty()) println(emptyMessage);
        else Formatting.table(titles, rows, false).forEach(environment().out()::println);
    }

    private static List<String> row(Line line, ZoneId zone, boolean hasSteps, boolean hasMoney) {
        List<String> row = new ArrayList<>();
        row.add(line.name().isEmpty() ? "-" : line.name());
        if (hasSteps) row.add(line.from().atZone(zone).toLocalDateTime().toString());
        for (double seconds : List.of(
                line.usedSeconds(),
                line.idleSeconds(),
                line.warmSeconds(),
                line.bootingSeconds(),
                line.waitingSeconds(),
                line.cpuSeconds())) row.add(time(seconds));
        row.add(String.format(Locale.ROOT, "%.2f GiBh", line.memoryGibHours()));
        row.add(Integer.toString(line.starts()));
        row.add(time(line.waitedSeconds()));
        if (hasMoney) row.add(String.format(Locale.ROOT, "%.2f", line.money()));
        return row;
    }

    private static String time(double seconds) {
        return seconds < 3600
                ? String.format(Locale.ROOT, "%.1f min", seconds / 60)
                : String.format(Locale.ROOT, "%.1f h", seconds / 3600);
    }

    private static void printCsv(UsageInfo usage, PrintStream out) {
        out.println(CSV_HEADER);
        for (Line line : usage.items())
            out.println(String.join(
                    ",",
                    Csv.cell(line.name()),
                    line.from().toString(),
                    line.until().toString(),
                    number(line.waitingSeconds()),
                    number(line.bootingSeconds()),
                    number(line.warmSeconds()),
                    number(line.usedSeconds()),
                    number(line.idleSeconds()),
                    number(line.cpuSeconds()),
                    number(line.memoryGibHours()),
                    number(line.money()),
                    Integer.toString(line.starts()),
                    number(line.waitedSeconds())));
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%.3f", value);
    }
}
