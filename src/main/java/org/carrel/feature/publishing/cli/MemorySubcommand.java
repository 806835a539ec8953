package org.carrel.feature.publishing.cli;

import java.io.IOException;
import java.util.List;
import org.carrel.api.ApiClient;
import org.carrel.base.yaml.Quantities;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.feature.publishing.details.PublishedMemory;
import org.carrel.feature.publishing.details.PublishedMemoryRequest;
import org.carrel.feature.publishing.web.PublishedInfo;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Implements `carrel published memory`.
@Command(
        name = "memory",
        description = "Show an app's memory use, or set the limit of its new sessions.",
        footer = {"", "Example:", "  carrel published memory tides 2G"})
final class MemorySubcommand extends AppSubcommand<PublishedMemory> {
    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "LIMIT",
            description = "A size such as 512M or 2G, or `default`.")
    @Nullable
    String limit;

    @Override
    PublishedMemory execute(ApiClient client, PublishedInfo app) throws IOException, CommandException {
        String path = path(app) + "/memory";
        return limit == null
                ? client.get(path, PublishedMemory.class)
                : client.post(path, request(limit), PublishedMemory.class);
    }

    private static PublishedMemoryRequest request(String limit) throws CommandException {
        try {
            return new PublishedMemoryRequest(limit.equals("default") ? null : Quantities.bytes(limit));
        } catch (IllegalArgumentException _) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "\"" + Formatting.clean(limit)
                            + "\" is not a limit. Use a size such as 512M or 2G, or \"default\".");
        }
    }

    @Override
    List<String> outputLines(PublishedMemory memory) {
        String use = memory.sessions() == 0
                ? "nothing is running"
                : size(memory.averageBytes()) + " on average, " + size(memory.largestBytes()) + " at most ("
                        + memory.sessions() + " running)";
        return List.of(
                "Limit:   " + size(memory.limitBytes()) + (memory.custom() ? "" : " (default)"),
                "Maximum: " + size(memory.maxBytes()),
                "In use:  " + use);
    }

    private static String size(@Nullable Long bytes) {
        return bytes == null ? "unlimited" : Formatting.bytes(bytes);
    }
}
