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

/// What a command sees of the world, so that tests can give it another.
/// @param terminal   a person reads the output
/// @param locals     where the socket of a Carrel on this machine may be; asked only when nothing else is given
/// @param ask        shows a question and reads one line; empty at the end of the input
/// @param askSecret  the same without echo
public record CommandEnvironment(
        PrintStream out,
        PrintStream err,
        Map<String, String> environment,
        Path home,
        boolean terminal,
        InstantSource clock,
        Supplier<List<Path>> locals,
        Function<String, Optional<String>> ask,
        Function<String, Optional<String>> askSecret) {

    /// @param locals see above
    public static CommandEnvironment ofThisProcess(Supplier<List<Path>> locals) {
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
                locals,
                console.<Function<String, Optional<String>>>map(
                                it -> question -> Optional.ofNullable(it.readLine("%s", question)))
                        .orElse(question -> lineOfInput()),
                console.<Function<String, Optional<String>>>map(
                                it -> question -> Optional.ofNullable(it.readPassword("%s", question))
                                        .map(String::new))
                        .orElse(question -> lineOfInput()));
    }

    public Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }

    /// colours: for people only, and not for those who asked for none (no-color.org)
    public boolean colours() {
        return terminal && variable("NO_COLOR").isEmpty() && !variable("TERM").equals(Optional.of("dumb"));
    }

    /// Nobody reads a question in a script: there it is no.
    public boolean isAgreed(String question) {
        return terminal
                && ask.apply(question)
                        .map(String::strip)
                        .filter(answer -> answer.equalsIgnoreCase("y") || answer.equalsIgnoreCase("yes"))
                        .isPresent();
    }

    private static Optional<String> lineOfInput() {
        try {
            return TextFile.line(System.in);
        } catch (IOException closed) {
            return Optional.empty();
        }
    }
}
