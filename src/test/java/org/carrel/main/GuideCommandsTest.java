package org.carrel.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Verifies that every command and option in the documentation exists, and that commands.md is current. With
/// `-Dcarrel.update-guide=true`, it rewrites that page.
class GuideCommandsTest {
    private static final Path REFERENCE = Path.of("docs/guide/commands.md");
    /// Matches `carrel`, followed by a command and its arguments.
    private static final Pattern COMMAND_LINE = Pattern.compile(
            "(?m)(?:^|[ /`])carrel (?!carrel |commands )((?:import |home (?=import)|service (?=[iu])|pool |published (?=[a-z])|user )?[a-z][a-z-]*)(?:(?<!,) [^\\s`;#>&]+)*");
    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z-]+");
    private static final Pattern LISTED = Pattern.compile("(?m)^  ([a-z-]+) {2,}");
    private static final Set<String> BUILD_SCRIPT_COMMANDS = Set.of("build", "test", "dist", "check-sources", "format");

    private final Map<String, String> usages = new TreeMap<>();

    @Test
    void every_documented_command_and_option_exists() throws IOException {
        Set<String> wrong = new TreeSet<>();
        try (Stream<Path> docs = Files.walk(Path.of("docs"))) {
            for (Path page : Stream.concat(Stream.of(Path.of("README.md"), Path.of("CONTRIBUTING.md")), docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList())
                for (MatchResult typed :
                        COMMAND_LINE.matcher(text(page)).results().toList())
                    if (!exists(typed.group(1), typed.group()))
                        wrong.add(page.getFileName() + ": " + typed.group().strip());
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void the_reference_is_current_and_has_every_command() throws IOException {
        CommandReference.generate().assertIsStoredAs("commands.md");
        assertThat(findAll(COMMAND_LINE, text(REFERENCE), 1))
                .extracting(command -> command.split(" ")[0])
                .containsAll(findAll(LISTED, MainTest.outputOf("--help"), 1));
    }

    private boolean exists(String command, String typed) {
        if (BUILD_SCRIPT_COMMANDS.contains(command)) return true;
        String usage = usages.computeIfAbsent(command, name -> MainTest.outputOf((name + " --help").split(" ")));
        String withBothForms = usage.replaceAll("--\\[no-]([a-z-]+)", "--$1 --no-$1");
        return usage.startsWith("Usage: carrel " + command + " ")
                && findAll(OPTION, withBothForms, 0).containsAll(findAll(OPTION, typed, 0));
    }

    private static List<String> findAll(Pattern what, String text, int group) {
        return what.matcher(text).results().map(it -> it.group(group)).toList();
    }

    private static String text(Path page) throws IOException {
        // A Kubernetes namespace and a Helm release can also be named carrel.
        return Files.readString(page).replaceAll("(kubectl -n|label namespace|helm \\w+) carrel ", "$1 NAME ");
    }
}
