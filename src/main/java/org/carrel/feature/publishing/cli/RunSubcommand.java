package org.carrel.feature.publishing.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.api.ApiClient;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.feature.publishing.schedules.CustomRunRequest;
import org.carrel.feature.publishing.schedules.RunDetails;
import org.carrel.feature.publishing.schedules.RunInfo;
import org.carrel.feature.publishing.schedules.ScheduleInfo;
import org.carrel.feature.publishing.schedules.ScheduleSpec;
import org.carrel.feature.publishing.web.PublishedInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `carrel published run`.
@Command(
        name = "run",
        description = "Run a document or script now, and print its log when the run ends.",
        footer = {"", "Example:", "  carrel published run sales", "  carrel published run sales --param year=2025"})
final class RunSubcommand extends AppSubcommand<RunInfo> {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    @Option(names = "--no-wait", description = "Do not wait until the run ends.")
    boolean noWait;

    @Option(names = "--stop", description = "Stop the run that is in progress instead.")
    boolean stop;

    @Mixin
    ParameterOptions parameters = new ParameterOptions();

    @Override
    RunInfo execute(ApiClient client, PublishedInfo app) throws IOException, CommandException, InterruptedException {
        String runs = path(app) + "/runs";
        if (stop && parameters.areGiven())
            throw new CommandException(ExitCode.USAGE, "--stop cannot be combined with parameters.");
        if (stop) return stopActive(client, runs);
        RunInfo run =
                parameters.areGiven() ? startCustom(client, path(app)) : client.post(runs, Map.of(), RunInfo.class);
        if (noWait) return run;
        RunDetails details = awaitEnd(client, runs, run.id());
        details.lines().stream().map(Formatting::clean).forEach(environment().err()::println);
        run = details.run();
        if (run.error() != null)
            throw new CommandException(ExitCode.FAILED, Formatting.clean(failureMessage(run.error())));
        return run;
    }

    private RunDetails awaitEnd(ApiClient client, String runs, String id) throws IOException, InterruptedException {
        Set<String> shown = new HashSet<>();
        RunDetails details;
        try {
            do {
                Thread.sleep(POLL_INTERVAL);
                details = client.get(runs + "/" + id, RunDetails.class);
                if (details.waiting() instanceof String reason && shown.add(reason))
                    environment().err().println(Formatting.clean(reason));
            } while (details.run().finished() == null);
        } catch (IOException lost) {
            environment()
                    .err()
                    .println("Run " + id
                            + " may still be in progress. Before you start another run, check: carrel published runs "
                            + name);
            throw lost;
        }
        return details;
    }

    static String failureMessage(String error) {
        return error.startsWith("the run failed") ? "T" + error.substring(1) : "The run failed: " + error;
    }

    private RunInfo startCustom(ApiClient client, String app) throws IOException {
        ScheduleSpec schedule =
                client.get(app + "/schedule", ScheduleInfo.class).schedule();
        return client.post(app + "/custom-runs", new CustomRunRequest(parameters.applyTo(schedule)), RunInfo.class);
    }

    private RunInfo stopActive(ApiClient client, String runs) throws IOException, CommandException {
        RunInfo run = client.list(runs, RunInfo.class).stream()
                .filter(it -> it.finished() == null)
                .findFirst()
                .orElseThrow(() -> new CommandException(ExitCode.NOT_FOUND, name + " has no run in progress."));
        client.post(runs + "/" + run.id() + "/stop", Map.of());
        return run;
    }

    @Override
    List<String> outputLines(RunInfo run) {
        if (stop) return List.of("Stopping run " + run.id() + ".");
        return List.of("Run " + run.id() + (noWait ? " has started." : " succeeded."));
    }
}
