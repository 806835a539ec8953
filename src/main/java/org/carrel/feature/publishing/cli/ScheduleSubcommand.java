package org.carrel.feature.publishing.cli;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.base.json.Json;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.feature.publishing.schedules.ScheduleInfo;
import org.carrel.feature.publishing.schedules.ScheduleSpec;
import org.carrel.feature.publishing.web.PublishedInfo;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `carrel published schedule`.
@Command(
        name = "schedule",
        description = "Show, set or remove the schedule of a document or script.",
        footer = {
            "",
            "Example:",
            "  carrel published schedule sales --at 07:30 --on weekdays",
            "  carrel published schedule sales --every 15 --param region=north"
        })
final class ScheduleSubcommand extends AppSubcommand<ScheduleInfo> {
    @Option(names = "--every", paramLabel = "MINUTES", description = "Run at this interval.")
    @Nullable
    Integer interval;

    @Option(names = "--hourly", paramLabel = "MINUTE", description = "Run at this minute of every hour.")
    @Nullable
    Integer minute;

    @Option(
            names = "--at",
            paramLabel = "HH:MM",
            description = "Run at this time every day, or on the days given by --on or --day.")
    @Nullable
    String time;

    @Option(names = "--on", paramLabel = "DAY", split = ",", description = "Days of the week: mon to sun, or weekdays.")
    @Nullable
    List<String> weekdays;

    @Option(
            names = "--day",
            paramLabel = "NUMBER",
            description = "Day of the month. A shorter month uses its last day.")
    @Nullable
    Integer day;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description =
                    "Time zone, such as Europe/Paris. The default is the schedule's current zone, or this computer's.")
    @Nullable
    String zone;

    @Option(names = "--remove", description = "Remove the schedule.")
    boolean remove;

    @Mixin
    ParameterOptions parameters = new ParameterOptions();

    @Override
    ScheduleInfo execute(ApiClient client, PublishedInfo app) throws IOException, CommandException {
        checkOptions();
        String path = path(app) + "/schedule";
        if (remove) client.delete(path);
        ScheduleInfo current = client.get(path, ScheduleInfo.class);
        if (frequencyOptions() == 0 && !parameters.areGiven()) return current;
        ScheduleSpec wanted = frequencyOptions() == 0 ? current.schedule() : withNewTimes(current);
        if (wanted == null)
            throw new CommandException(
                    ExitCode.USAGE, name + " has no schedule. Add --every, --hourly or --at to create one.");
        if (parameters.areGiven()) wanted = wanted.withParameters(parameters.applyTo(current.schedule()));
        return client.post(path, wanted, ScheduleInfo.class);
    }

    private ScheduleSpec withNewTimes(ScheduleInfo current) {
        String defaultZone = Optional.ofNullable(current.schedule())
                .map(ScheduleSpec::zone)
                .orElse(ZoneId.systemDefault().getId());
        List<String> days = weekdays == null
                ? null
                : weekdays.stream().flatMap(ScheduleSubcommand::expand).toList();
        return new ScheduleSpec(
                frequency(), interval, minute, time, days, day, Objects.requireNonNullElse(zone, defaultZone), null);
    }

    private void checkOptions() throws CommandException {
        if (frequencyOptions() > (remove ? 0 : 1))
            throw new CommandException(ExitCode.USAGE, "Use only one of --every, --hourly, --at and --remove.");
        if (remove && parameters.areGiven())
            throw new CommandException(ExitCode.USAGE, "--remove cannot be combined with parameters.");
        if (weekdays != null && day != null) throw new CommandException(ExitCode.USAGE, "Use either --on or --day.");
        if (time == null && (weekdays != null || day != null))
            throw new CommandException(ExitCode.USAGE, "--on and --day require --at.");
        if (zone != null && frequencyOptions() == 0)
            throw new CommandException(ExitCode.USAGE, "--zone requires --every, --hourly or --at.");
    }

    private long frequencyOptions() {
        return Stream.of(interval, minute, time).filter(Objects::nonNull).count();
    }

    private String frequency() {
        if (interval != null) return "minutes";
        if (minute != null) return "hourly";
        if (weekdays != null) return "weekly";
        return day != null ? "monthly" : "daily";
    }

    private static Stream<String> expand(String day) {
        return day.equals("weekdays") ? Stream.of("mon", "tue", "wed", "thu", "fri") : Stream.of(day);
    }

    @Override
    List<String> outputLines(ScheduleInfo info) {
        ScheduleSpec schedule = info.schedule();
        if (schedule == null) return List.of(name + " has no schedule.");
        Instant next = info.next();
        List<String> lines = new ArrayList<>(List.of(
                "Schedule: " + schedule.describe(),
                "Next run: "
                        + (next == null
                                ? "none, because " + info.problem()
                                : next.atZone(ZoneId.of(schedule.zone())).toOffsetDateTime())));
        if (schedule.parameters() != null) lines.add("Parameters: " + Json.text(schedule.parameters()));
        return lines;
    }
}
