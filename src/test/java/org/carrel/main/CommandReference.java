package org.carrel.main;

import static org.carrel.support.ReferencePage.code;
import static org.carrel.support.ReferencePage.escape;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cli.CarrelCommand;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.Subcommand;
import org.carrel.support.ReferencePage;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Generates `docs/guide/commands.md` from the argument parser's model. It omits hidden commands and options.
final class CommandReference {
    private static final List<String> COLUMNS = List.of("Argument", "Meaning");
    private static final String INTRODUCTION = """
        This page lists every command with its options. For authentication, confirmations and exit statuses, see [Use the command line](cli.md).
        """;

    private CommandReference() {}

    static ReferencePage generate() {
        CommandSpec root = root();
        // This command has no options of its own.
        CommandSpec plain =
                Objects.requireNonNull(root.subcommands().get("undrain")).getCommandSpec();
        List<List<String>> common = options(plain).map(CommandReference::row).toList();

        ReferencePage page = new ReferencePage("Command reference");
        page.add(INTRODUCTION);
        page.addTable(List.of("Command", "Purpose"), subcommands(root).map(CommandReference::indexRow));
        page.add("## Common options");
        page.add(
                "All commands accept `--help` and `--version`. The other options are for commands that call a server.");
        page.addTable(COLUMNS, common.stream());
        subcommands(root).forEach(command -> addCommand(page, "##", command, common));
        return page;
    }

    private static void addCommand(ReferencePage page, String level, CommandSpec command, List<List<String>> common) {
        page.add(level + " " + code(command.qualifiedName()));
        addDescription(page, command);
        page.add(block(new Help(command, Help.defaultColorScheme(Help.Ansi.OFF)).synopsis(0)));
        Stream<ArgSpec> arguments = Stream.concat(command.positionalParameters().stream(), options(command));
        page.addTable(
                COLUMNS,
                arguments.filter(it -> !it.hidden()).map(CommandReference::row).filter(row -> !common.contains(row)));
        String footer = Stream.of(command.usageMessage().footer())
                .filter(line -> !line.startsWith("For help on"))
                .collect(Collectors.joining("\n"));
        if (!footer.isBlank()) page.add(block(footer.replace("%%", "%")));
        subcommands(command).forEach(subcommand -> addCommand(page, level + "#", subcommand, common));
    }

    /// Each line of a description is a paragraph, but indented lines form a code block.
    private static void addDescription(ReferencePage page, CommandSpec command) {
        for (String paragraph :
                String.join("\n", command.usageMessage().description()).split("\n(?! )", -1)) {
            String[] parts = paragraph.split("\n", 2);
            page.add(prose(parts[0]));
            if (parts.length > 1) page.add(block(parts[1].stripIndent()));
        }
    }

    private static List<String> indexRow(CommandSpec command) {
        String firstSentence = prose(command.usageMessage().description()[0]).split("(?<=\\.) ", 2)[0];
        return List.of("[" + code(command.name()) + "](#carrel-" + command.name() + ")", firstSentence);
    }

    private static List<String> row(ArgSpec argument) {
        String name = argument.paramLabel();
        if (argument instanceof OptionSpec option) {
            name = String.join(", ", option.names()) + (option.arity().max() > 0 ? " " + name : "");
            if (option.negatable()) name = name.replaceFirst("--(no-)?", "--[no-]");
        }
        return List.of(code(name), prose(String.join(" ", argument.description())));
    }

    private static Stream<OptionSpec> options(CommandSpec command) {
        return command.options().stream().sorted(Comparator.comparing(OptionSpec::longestName));
    }

    private static Stream<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(it -> !it.usageMessage().hidden())
                .sorted(Comparator.comparing(CommandSpec::name));
    }

    /// Converts a help text, which is a format string, to Markdown.
    private static String prose(String help) {
        return escape(help.replace("%n", " ").replace("%%", "%"));
    }

    private static String block(String text) {
        return "```\n" + text.strip() + "\n```";
    }

    /// Adds a hidden command to the command line, and reaches all other commands through its parent.
    private static CommandSpec root() {
        CommandSpec probe = CommandSpec.create();
        probe.usageMessage().hidden(true);
        List<Subcommand> commands = new ArrayList<>(Main.commands(Optional.empty()));
        commands.add(Subcommand.unlisted("probe", () -> probe));
        PrintStream output = new PrintStream(OutputStream.nullOutputStream());
        CommandEnvironment environment = new CommandEnvironment(
                output,
                output,
                Map.of(),
                Path.of("/nonexistent"),
                false,
                InstantSource.fixed(Instant.EPOCH),
                List::of,
                _ -> Optional.empty(),
                _ -> Optional.empty());
        CarrelCommand.execute(environment, commands, "-V");
        return probe.root();
    }
}
