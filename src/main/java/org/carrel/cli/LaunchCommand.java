package org.carrel.cli;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.EventReader;
import org.carrel.api.LaunchRequest;
import org.carrel.api.LaunchStep;
import org.carrel.api.ServiceInfo;
import org.carrel.base.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Implements `carrel launch`, which lists the services or sets the number of replicas of a service.
@Command(
        name = "launch",
        description = {
            "List services, or set the number of replicas of a service.",
            "New replicas start on the least busy nodes that offer the service. If you reduce the"
                    + " number of replicas, Carrel stops the replicas on the busiest nodes first.",
            "A replica that exits is restarted automatically." + " Without arguments, this command lists the services."
        },
        footer = {"", "Example:", "  carrel launch 2 nginx", "  carrel launch 0 nginx", "  carrel launch"})
final class LaunchCommand extends ApiCommand {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "COPIES",
            description = "Number of replicas to run, from 0 to 1000.")
    Optional<Integer> replicas = Optional.empty();

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "SERVICE",
            description = "Name of the service (an app that has the setting `service: true`).")
    Optional<String> app = Optional.empty();

    @Override
    public Integer call() throws IOException, CommandException {
        if (replicas.isEmpty()) return list(client());
        String name = app.orElseThrow(() -> new CommandException(
                ExitCode.USAGE, "A service name is required. Usage: carrel launch COPIES SERVICE"));
        if (!name.matches("[a-z0-9][a-z0-9_-]{0,39}"))
            throw new CommandException(
                    ExitCode.USAGE, "\"" + Formatting.clean(name) + "\" is not a valid service name.");
        if (replicas.get() < 0 || replicas.get() > 1000)
            throw new CommandException(ExitCode.USAGE, "COPIES must be from 0 to 1000, not " + replicas.get());
        return follow(client(), name);
    }

    private int follow(ApiClient client, String name) throws IOException, CommandException {
        LaunchRequest request = new LaunchRequest(replicas.orElseThrow());
        try (EventReader events = client.postAndFollow(ApiProtocol.SERVICES + "/" + name, request)) {
            for (Optional<EventReader.Event> event = events.next(); event.isPresent(); event = events.next()) {
                if (!event.get().name().equals("step")) continue;

                LaunchStep step = event.get().dataAs(LaunchStep.class);
                show(step);
                if (step.what().equals("done")) return ExitCode.OK.code();
                if (step.what().equals("short")) return ExitCode.FAILED.code();
            }
        }
        throw new CommandException(
                ExitCode.FAILED,
                "The connection to Carrel was interrupted, but the change may still"
                        + " be in progress. To check the services, run: carrel launch");
    }

    private void show(LaunchStep step) {
        if (server.json) println(Json.text(step));
        else println(Formatting.clean(describe(step)));
        environment().out().flush();
    }

    private static String describe(LaunchStep step) {
        if (step.node() == null) return step.text();
        return step.what().equals("output") ? step.node() + " | " + step.text() : step.node() + " " + step.text();
    }

    private int list(ApiClient client) throws IOException {
        List<ServiceInfo> services = client.list(ApiProtocol.SERVICES, ServiceInfo.class);
        if (server.json) printJsonItems(services);
        else
            printTable(
                    List.of("SERVICE", "COPIES", "NODES", "PATH"),
                    services.stream().map(LaunchCommand::row).toList());
        return ExitCode.OK.code();
    }

    private static List<String> row(ServiceInfo service) {
        List<String> nodes = service.copies().stream()
                .map(replica -> replica.state().equals("ready")
                        ? replica.node()
                        : replica.node() + " (" + replica.state() + ")")
                .toList();
        return List.of(
                service.app(),
                Integer.toString(service.copies().size()),
                nodes.isEmpty() ? "-" : String.join(", ", nodes),
                service.path());
    }
}
