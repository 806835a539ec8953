package org.carrel.feature.publishing.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.feature.publishing.details.PublishedOption;
import org.carrel.feature.publishing.details.PublishedOptionRequest;
import org.carrel.feature.publishing.details.PublishedOptions;
import org.carrel.feature.publishing.web.PublishedInfo;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel published options`.
@Command(
        name = "options",
        description = "Show or change an item's options, such as an API's rate limit.",
        footer = {
            "",
            "Examples:",
            "  carrel published options tides rate-limit 600",
            "  carrel published options tides origins --add https://example.org"
        })
final class OptionsSubcommand extends AppSubcommand<PublishedOptions> {
    @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "Name of an option.")
    String option = "";

    @Parameters(index = "2", arity = "0..1", paramLabel = "VALUE", description = "A number, `on`, `off` or `default`.")
    @Nullable
    String value;

    @Option(names = "--add", paramLabel = "ENTRY", description = "Add an entry to a list. Can be repeated.")
    List<String> add = new ArrayList<>();

    @Option(names = "--remove", paramLabel = "ENTRY", description = "Remove an entry from a list. Can be repeated.")
    List<String> remove = new ArrayList<>();

    @Override
    PublishedOptions execute(ApiClient client, PublishedInfo app) throws IOException, CommandException {
        String path = path(app) + "/options";
        PublishedOptions current = client.get(path, PublishedOptions.class);
        boolean changes = value != null || !add.isEmpty() || !remove.isEmpty();
        List<String> names =
                current.options().stream().map(PublishedOption::name).toList();
        if ((changes || !option.isEmpty()) && !names.contains(option))
            throw new CommandException(
                    ExitCode.USAGE, "Name one of these options: " + Formatting.clean(String.join(", ", names)) + ".");
        return changes
                ? client.post(path, new PublishedOptionRequest(option, value, add, remove), PublishedOptions.class)
                : current;
    }

    @Override
    List<String> outputLines(PublishedOptions result) {
        List<String> lines = result.options().stream()
                .filter(it -> option.isEmpty() ? it.relevant() : it.name().equals(option))
                .flatMap(OptionsSubcommand::describe)
                .toList();
        return lines.isEmpty() ? List.of("No option applies to this item.") : lines;
    }

    private static Stream<String> describe(PublishedOption option) {
        Stream<String> lines = Stream.of(option.name() + ": " + valueOf(option), "  " + option.description());
        if (option.applies()) return lines;
        return Stream.concat(
                lines, Stream.of("  Warning: this option has no effect on an item of this kind and audience."));
    }

    private static String valueOf(PublishedOption option) {
        List<String> members = option.members();
        if (members == null) return String.valueOf(option.value());
        return members.isEmpty() ? "(none)" : String.join(", ", members);
    }
}
