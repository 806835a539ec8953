package org.carrel.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.base.ProgramVersion;
import org.carrel.cli.CarrelCommand;
import org.carrel.cli.CommandEnvironment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the complete command line, with the commands of all packages.
class MainTest {
    private static final Pattern COMMAND = Pattern.compile("(?m)^  ([a-z-]+) {2,}");
    private static final Pattern LIST = Pattern.compile("(?m)^Commands.*:\n((?:  .*\n)+)");

    static String outputOf(String... arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(output, true, StandardCharsets.UTF_8);
        CommandEnvironment here = CommandEnvironment.ofThisProcess(List::of);
        CarrelCommand.execute(
                new CommandEnvironment(
                        both,
                        both,
                        here.environment(),
                        here.home(),
                        false,
                        here.clock(),
                        here.localSockets(),
                        here.prompt(),
                        here.promptSecret()),
                Main.commands(Optional.empty()),
                arguments);
        return output.toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "import --help", "pool --help", "published --help", "user --help"})
    void command_descriptions_are_complete_imperative_sentences(String arguments) {
        String[] sentences = COMMAND.splitAsStream(lists(outputOf(arguments.split(" "))))
                .skip(1)
                .toArray(String[]::new);
        assertThat(sentences)
                .hasSizeGreaterThan(1)
                .allMatch(sentence -> sentence.strip().endsWith("."))
                .noneMatch(sentence -> sentence.matches("(?s)\\w+s\\b.*"));
    }

    @Test
    void every_visible_command_is_in_exactly_one_group() {
        String help = outputOf("--help");
        assertThat(LIST.matcher(help).results()).hasSize(4);
        assertThat(help).doesNotContain("Other commands:");
        assertThat(names(lists(help)))
                .containsExactlyElementsOf(names(help))
                .doesNotHaveDuplicates()
                .contains("apps", "publish", "nodes", "up");
    }

    @ParameterizedTest
    @ValueSource(strings = {"inside", "simulate", "warm"})
    void internal_commands_are_not_listed_but_exist(String command) {
        assertThat(names(outputOf("--help"))).doesNotContain(command);
        assertThat(outputOf(command, "--help")).startsWith("Usage: carrel " + command);
    }

    @Test
    void the_version_is_shown_with_its_commit() {
        assertThat(outputOf("--version")).isEqualTo("carrel " + ProgramVersion.current() + "\n");
    }

    private static String lists(String help) {
        return LIST.matcher(help).results().map(list -> list.group(1)).collect(Collectors.joining());
    }

    private static List<String> names(String text) {
        return COMMAND.matcher(text).results().map(command -> command.group(1)).toList();
    }

    @Test
    void an_invalid_flag_is_not_reported_as_an_error_in_the_settings_file() {
        PrintStream console = System.err;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setErr(new PrintStream(output, true, StandardCharsets.UTF_8));
        try {
            outputOf("up", "--listen", "abc", "--config", "examples/carrel.yaml");
        } finally {
            System.setErr(console);
        }
        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("--listen: error: ", "fix the command-line option or environment variable")
                .doesNotContain("carrel.yaml");
    }
}
