package org.carrel.cli;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.carrel.base.json.Json;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// The base class of the commands that use the [CommandEnvironment] that was passed to [CarrelCommand#execute].
public abstract class ConsoleCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec = CommandSpec.create();

    protected final CommandEnvironment environment() {
        return ((CarrelCommand) spec.root().userObject()).environment;
    }

    protected final Instant now() {
        return environment().clock().instant();
    }

    protected final void println(Object line) {
        environment().out().println(line);
    }

    protected final void printlnError(String line) {
        environment().err().println(line);
    }

    protected final void printJson(Object value) {
        println(Json.pretty(value));
    }

    /// Prints a list in the same form as the REST API.
    protected final void printJsonItems(List<?> items) {
        printJson(Map.of("items", items));
    }

    protected final void printTable(List<String> titles, List<List<String>> rows) {
        Formatting.table(titles, rows, environment().colours()).forEach(this::println);
    }
}
