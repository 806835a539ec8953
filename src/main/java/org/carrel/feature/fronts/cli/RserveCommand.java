package org.carrel.feature.fronts.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.feature.fronts.web.ConnectionInfo;
import org.carrel.feature.fronts.web.ConnectionResources;
import org.carrel.feature.fronts.web.ConnectionsInfo;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel rserve`, which lists or closes Rserve connections.
@Command(
        name = "rserve",
        description = {
            "List or close Rserve connections.",
            "The list covers the whole cluster and shows the resource usage"
                    + " of each connection's R process. The state \"left\" means that"
                    + " the client has disconnected but R is still computing."
        },
        footer = {"", "Example:", "  carrel rserve", "  carrel rserve --end n2-4711"})
public final class RserveCommand extends ApiCommand {
    private static final String UNKNOWN = "-";

    @Option(names = "--end", paramLabel = "ID", description = "Close this connection by stopping its R process.")
    Optional<String> end = Optional.empty();

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    boolean yes;

    @Override
    public Integer call() throws IOException, CommandException {
        ApiClient client = client();
        ConnectionsInfo connections = client.get(ConnectionResources.CONNECTIONS, ConnectionsInfo.class);
        if (end.isPresent()) closeConnection(client, connections, end.get());
        else list(connections);
        return ExitCode.OK.code();
    }

    private void list(ConnectionsInfo connections) {
        if (server.json) {
            printJson(connections);
            return;
        }
        printTable(
                List.of("ID", "APP", "CLIENT", "GATEWAY", "NODE", "STATE", "AGE", "RECEIVED", "SENT", "CPU", "MEMORY"),
                connections.items().stream().map(RserveCommand::row).toList());
        for (String node : connections.silent())
            printlnError(Formatting.clean(node)
                    + " is not responding. Connections on that node may be missing from the list.");
    }

    private static List<String> row(ConnectionInfo connection) {
        return List.of(
                orUnknown(connection.id()),
                connection.app(),
                orUnknown(connection.client()),
                orUnknown(connection.gateway()),
                orUnknown(connection.node()),
                connection.state(),
                Formatting.duration(Duration.ofSeconds(connection.ageSeconds())),
                bytes(connection.receivedBytes()),
                bytes(connection.sentBytes()),
                Optional.ofNullable(connection.cpuPercent())
                        .map(percent -> String.format(Locale.ROOT, "%.0f %%", percent))
                        .orElse(UNKNOWN),
                bytes(connection.memoryBytes()));
    }

    private static String bytes(@Nullable Long count) {
        return count == null ? UNKNOWN : Formatting.bytes(count);
    }

    private static String orUnknown(@Nullable String text) {
        return text == null ? UNKNOWN : text;
    }

    private void closeConnection(ApiClient client, ConnectionsInfo connections, String id)
            throws IOException, CommandException {
        ConnectionInfo connection = connections.items().stream()
                .filter(it -> id.equals(it.id()))
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        ExitCode.NOT_FOUND,
                        "Connection \"" + Formatting.clean(id)
                                + "\" not found. To list the connections, run: carrel rserve"));
        String description = "the R process of " + Formatting.clean(orUnknown(connection.client())) + " ("
                + Formatting.clean(connection.app()) + ", " + connection.state() + ", "
                + Formatting.duration(Duration.ofSeconds(connection.ageSeconds())) + ")";
        if (environment().terminal() && !yes && !confirm(id, description))
            throw new CommandException(ExitCode.FAILED, "Canceled. The R process was not stopped.");
        ConnectionInfo ended = client.delete(ConnectionResources.CONNECTIONS + "/" + id, ConnectionInfo.class);
        if (!environment().terminal() && !yes)
            printlnError("Unsaved results in " + description + " have been lost. Use --yes to suppress this warning.");
        if (server.json) printJson(ended);
        else println("Stopped " + description + ".");
    }

    private boolean confirm(String id, String description) {
        return environment()
                .prompt()
                .apply("Stop " + description + "? Unsaved results will be lost. To confirm, type "
                        + Formatting.clean(id) + ": ")
                .map(String::strip)
                .filter(id::equals)
                .isPresent();
    }
}
