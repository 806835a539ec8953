package org.carrel.feature.publishing.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.carrel.api.ApiClient;
import org.carrel.cli.Formatting;
import org.carrel.feature.publishing.scaling.ApiProcessesInfo;
import org.carrel.feature.publishing.scaling.ApiProcessesRequest;
import org.carrel.feature.publishing.web.PublishedInfo;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel published processes`.
@Command(
        name = "processes",
        description = "List the processes of an API, or set their number.",
        footer = {"", "Example:", "  carrel published processes tides --min 1 --max 4"})
final class ProcessesSubcommand extends AppSubcommand<ApiProcessesInfo> {
    @Option(names = "--min", paramLabel = "N", description = "Keep this many processes running, even without calls.")
    @Nullable
    Integer min;

    @Option(names = "--max", paramLabel = "N", description = "Run at most this many processes under load.")
    @Nullable
    Integer max;

    @Override
    ApiProcessesInfo execute(ApiClient client, PublishedInfo app) throws IOException {
        String path = path(app) + "/processes";
        return min == null && max == null
                ? client.get(path, ApiProcessesInfo.class)
                : client.post(path, new ApiProcessesRequest(min, max), ApiProcessesInfo.class);
    }

    @Override
    List<String> outputLines(ApiProcessesInfo info) {
        List<String> lines = new ArrayList<>();
        lines.add("Minimum: " + info.min());
        lines.add("Maximum: " + info.max() + " (the limit is " + info.limit() + ")");
        if (info.problem() != null) lines.add("Last failure: " + info.problem());
        if (info.processes().isEmpty()) lines.add("No process is running.");
        else
            lines.addAll(Formatting.table(
                    List.of("ID", "STATE", "VERSION", "NODE", "STARTED"),
                    info.processes().stream()
                            .map(it -> List.of(
                                    it.id(),
                                    it.state(),
                                    Objects.toString(it.version(), "-"),
                                    it.node(),
                                    Formatting.ago(it.since(), now())))
                            .toList(),
                    false));
        return lines;
    }
}
