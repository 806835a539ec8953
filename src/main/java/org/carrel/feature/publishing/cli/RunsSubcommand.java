package org.carrel.feature.publishing.cli;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.carrel.api.ApiClient;
import org.carrel.base.json.Items;
import org.carrel.base.json.Json;
import org.carrel.cli.Formatting;
import org.carrel.feature.publishing.schedules.RunInfo;
import org.carrel.feature.publishing.web.PublishedInfo;
import picocli.CommandLine.Command;

/// Implements `carrel published runs`.
@Command(
        name = "runs",
        description = "List the recent runs of a document or script, newest first.",
        footer = {"", "Example:", "  carrel published runs sales"})
final class RunsSubcommand extends AppSubcommand<Items<RunInfo>> {
    @Override
    Items<RunInfo> execute(ApiClient client, PublishedInfo app) throws IOException {
        return new Items<>(client.list(path(app) + "/runs", RunInfo.class));
    }

    @Override
    List<String> outputLines(Items<RunInfo> runs) {
        if (runs.items().isEmpty()) return List.of(name + " has no runs.");
        return Formatting.table(
                List.of("RUN", "STATE", "STARTED", "DURATION", "VERSION", "NODE", "BY", "PARAMETERS"),
                runs.items().stream().map(this::row).toList(),
                false);
    }

    private List<String> row(RunInfo run) {
        Instant finished = run.finished();
        return List.of(
                run.id(),
                run.state(),
                Formatting.ago(run.started(), now()),
                finished == null ? "-" : Formatting.duration(Duration.between(run.started(), finished)),
                Objects.toString(run.version(), "-"),
                Objects.toString(run.node(), "-"),
                Objects.toString(run.by(), "(schedule)"),
                run.parameters() == null ? "-" : Json.text(run.parameters()));
    }
}
