package org.carrel.feature.publishing.cli;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.carrel.api.ApiClient;
import org.carrel.cli.Formatting;
import org.carrel.feature.publishing.visits.PublishedVisits;
import org.carrel.feature.publishing.web.PublishedInfo;
import picocli.CommandLine.Command;

/// Implements `carrel published visits`.
@Command(
        name = "visits",
        description = "Show an app's visits and calls on each of the last 30 days.",
        footer = {"", "Example:", "  carrel published visits tides"})
final class VisitsSubcommand extends AppSubcommand<PublishedVisits> {
    @Override
    PublishedVisits execute(ApiClient client, PublishedInfo app) throws IOException {
        PublishedVisits visits = client.get(path(app) + "/visits", PublishedVisits.class);
        if (!visits.unreachable().isEmpty())
            environment()
                    .err()
                    .println(Formatting.clean("Some visits are missing, because these nodes are not responding: "
                            + String.join(", ", visits.unreachable())));
        return visits;
    }

    @Override
    List<String> outputLines(PublishedVisits visits) {
        return Formatting.table(
                List.of("DAY (UTC)", "VISITS", "CALLS"),
                visits.days().stream()
                        .map(it -> List.of(it.day(), Objects.toString(it.visits(), "-"), Long.toString(it.calls())))
                        .toList(),
                false);
    }
}
