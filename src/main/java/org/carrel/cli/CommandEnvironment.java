package org.carrel.cli;

import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.carrel.base.file.TextFile;

/// The input, output and environment of a command, which tests can replace.
/// @param terminal whether the command runs in an interactive terminal
/// @param localSockets supplies the possible socket paths of a local Carrel server. It is called only if no address is
///     specified
/// @param prompt shows a prompt and reads one line, or returns empty at the end of the input
/// @param promptSecret works like `prompt`, but does not echo the input
public record CommandEnvironment(
        PrintStream out,
        PrintStream err,
        Map<String, String> environment,
        Path home,
        boolean terminal,
        InstantSource clock,
        Supplier<List<Path>> localSockets,
        Function<String, Optional<String>> prompt,
        Function<String, Optional<String>> promptSecret) {

    public static CommandEnvironment ofThisProcess(Supplier<List<Path>> localSockets) {
        Optional<Console> console = Optional.ofNullable(System.console()).filter(Console::isTerminal);
        return new CommandEnvironment(
                System.out,
                System.err,
                System.getenv(),
                Optional.ofNullable(System.getenv("HOME"))
                        .filter(home -> home.startsWith("/"))
                        .map(Path::of)
                        .orElseGet(() -> Path.of(System.getProperty("user.home", "/"))),
                console.isPresent(),
                InstantSource.system(),
                localSockets,
                question -> console.isEmpty() ? readInputLine() : console.map(it -> it.readLine("%s", question)),
                question -> console.isEmpty()
                        ? readInputLine()
                        : console.map(it -> it.readPassword("%s", question)).map(String::new));
    }

    public Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }

    /// Returns whether to use colors. They are used only in a terminal, and only if the user has not disabled them
    /// (see no-color.org).
    public boolean colours() {
        return terminal && variable("NO_COLOR").isEmpty() && !variable("TERM").equals(Optional.of("dumb"));
    }

    /// Asks the user a yes-or-no question. Returns false without asking if there is no terminal.
    public boolean confirm(String question) {
        return terminal
                && prompt.apply(question)
                        .map(String::strip)
                        .filter(answer -> answer.equalsIgnoreCase("y") || answer.equalsIgnoreCase("yes"))
                        .isPresent();
    }

    private static Optional<String> readInputLine() {
        try {
            return TextFile.line(System.in);
        } catch (IOException closed) {
            return Optional.empty();
        }
    }
}
