package org.carrel.feature.publishing.cli;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.feature.publishing.schedules.RunDetails;
import org.carrel.feature.publishing.schedules.RunInfo;
import org.carrel.feature.publishing.web.PublishedInfo;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Implements `carrel published run-log`.
@Command(
        name = "run-log",
        description = "Print the log of a run.",
        footer = {"", "Example:", "  carrel published run-log sales"})
final class RunLogSubcommand extends AppSubcommand<RunDetails> {
    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "RUN",
            description = "ID of the run, as shown by `carrel published runs`. The default is the newest run.")
    @Nullable
    String id;

    @Override
    RunDetails execute(ApiClient client, PublishedInfo app) throws IOException, CommandException {
        RunInfo run = client.list(path(app) + "/runs", RunInfo.class).stream()
                .filter(it -> id == null || it.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        ExitCode.NOT_FOUND, "Run not found. To list the runs, use: carrel published runs " + name));
        return client.get(path(app) + "/runs/" + run.id(), RunDetails.class);
    }

    @Override
    List<String> outputLines(RunDetails details) {
        return Stream.concat(
                        details.lines().stream(),
                        Stream.ofNullable(details.run().error()).map(RunSubcommand::failureMessage))
                .toList();
    }
}
