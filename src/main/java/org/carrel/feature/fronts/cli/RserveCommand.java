package org.carrel.feature.fronts.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.carrel.base.json.Json;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.Exit;
import org.carrel.cli.Failure;
import org.carrel.cli.Formatting;
import org.carrel.cli.ServerOptions;
import org.carrel.feature.fronts.web.ConnectionInfo;
import org.carrel.feature.fronts.web.ConnectionsInfo;
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiWords;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `carrel rserve`
@Command(
        name = "rserve",
        description = {
            "List or close Rserve connections.",
            "The list covers the whole cluster and shows the resource usage"
                    + " of each connection's R process. The state \"left\" means that"
                    + " the client has disconnected but R is still computing."
        },
        footer = {"", "Example:", "  carrel rserve", "  carrel rserve --end n2-4711"})
public final class RserveCommand implements Callable<Integer> {
    private static final String UNKNOWN = "-";

    private final CommandEnvironment environment;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Option(names = "--end", paramLabel = "ID", description = "Close this connection by stopping its R process.")
    Optional<String> end = Optional.empty();

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    boolean yes;

    public RserveCommand(CommandEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException, Failure {
        ApiClient client = server.client(environment);
        ConnectionsInfo all = client.get(ApiWords.CONNECTIONS, ConnectionsInfo.class);
        if (end.isPresent()) end(client, all, end.get());
        else list(all);
        return Exit.OK.code();
    }

    private void list(ConnectionsInfo all) {
        if (server.json) {
            environment.out().println(Json.pretty(all));
            return;
        }
        Formatting.table(
                        List.of(
                                "ID",
                                "APP",
                                "CLIENT",
                                "GATEWAY",
                                "NODE",
                                "STATE",
                                "AGE",
                                "RECEIVED",
                                "SENT",
                                "CPU",
                                "MEMORY"),
                        all.items().stream().map(RserveCommand::row).toList(),
                        environment.colours())
                .forEach(environment.out()::println);
        for (String node : all.silent())
            environment
                    .err()
                    .println(Formatting.clean(node)
                            + " is not responding. Connections on that node may be missing from the list.");
    }

    private static List<String> row(ConnectionInfo one) {
        return List.of(
                or(one.id()),
                one.app(),
                or(one.client()),
                or(one.gateway()),
                or(one.node()),
                one.state(),
                Formatting.span(Duration.ofSeconds(one.ageSeconds())),
                Optional.ofNullable(one.receivedBytes()).map(Formatting::bytes).orElse(UNKNOWN),
                Optional.ofNullable(one.sentBytes()).map(Formatting::bytes).orElse(UNKNOWN),
                Optional.ofNullable(one.cpuPercent())
                        .map(percent -> String.format(Locale.ROOT, "%.0f %%", percent))
                        .orElse(UNKNOWN),
                Optional.ofNullable(one.memoryBytes()).map(Formatting::bytes).orElse(UNKNOWN));
    }

    private static String or(@Nullable String text) {
        return text == null ? UNKNOWN : text;
    }

    private void end(ApiClient client, ConnectionsInfo all, String id) throws IOException, Failure {
        ConnectionInfo one = all.items().stream()
                .filter(it -> id.equals(it.id()))
                .findFirst()
                .orElseThrow(() -> new Failure(
                        Exit.NOT_FOUND,
                        "Connection \"" + Formatting.clean(id)
                                + "\" not found. To list the connections, run: carrel rserve"));
        String which = "the R process of " + Formatting.clean(or(one.client())) + " (" + Formatting.clean(one.app())
                + ", " + one.state() + ", " + Formatting.span(Duration.ofSeconds(one.ageSeconds())) + ")";
        if (environment.terminal() && !yes && !isMeant(id, which))
            throw new Failure(Exit.FAILED, "Canceled. The R process was not stopped.");
        ConnectionInfo ended = client.delete(ApiWords.CONNECTIONS + "/" + id, ConnectionInfo.class);
        if (!environment.terminal() && !yes)
            environment
                    .err()
                    .println("Unsaved results in " + which + " have been lost. Use --yes to suppress this warning.");
        if (server.json) environment.out().println(Json.pretty(ended));
        else environment.out().println("Stopped " + which + ".");
    }

    private boolean isMeant(String id, String which) {
        return environment
                .ask()
                .apply("Stop " + which + "? Unsaved results will be lost. To confirm, type " + Formatting.clean(id)
                        + ": ")
                .map(String::strip)
                .filter(id::equals)
                .isPresent();
    }
}
