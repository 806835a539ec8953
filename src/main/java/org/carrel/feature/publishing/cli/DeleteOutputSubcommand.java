package org.carrel.feature.publishing.cli;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.carrel.api.ApiClient;
import org.carrel.cli.CommandException;
import org.carrel.feature.publishing.schedules.RunDetails;
import org.carrel.feature.publishing.schedules.RunInfo;
import org.carrel.feature.publishing.web.PublishedInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Implements `carrel published delete-output`.
@Command(
        name = "delete-output",
        description = "Delete the output of one run of a document or script.",
        footer = {"", "Example:", "  carrel published delete-output sales s1798353000"})
final class DeleteOutputSubcommand extends AppSubcommand<RunInfo> {
    @Parameters(index = "1", paramLabel = "RUN", description = "The run's ID, from `carrel published runs`.")
    String id = "";

    @Override
    RunInfo execute(ApiClient client, PublishedInfo app) throws IOException, CommandException {
        String run = path(app) + "/runs/" + URLEncoder.encode(id, StandardCharsets.UTF_8);
        client.delete(run + "/output");
        return client.get(run, RunDetails.class).run();
    }

    @Override
    List<String> outputLines(RunInfo run) {
        return List.of("Deleted the output of run " + run.id() + ".");
    }
}
