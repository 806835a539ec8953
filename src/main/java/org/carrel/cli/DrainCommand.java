package org.carrel.cli;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.api.DrainInfo;
import org.carrel.api.DrainItem;
import org.carrel.api.NodeInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel drain` and `carrel undrain`, which control whether a node accepts new sessions.
abstract class DrainCommand extends ApiCommand {
    @Parameters(paramLabel = "NODE", description = "Name of the node, as shown by `carrel nodes`.")
    String name = "";

    final String path(String action) throws CommandException {
        if (!name.matches("[a-z0-9-]{1,63}"))
            throw new CommandException(ExitCode.USAGE, "\"" + Formatting.clean(name) + "\" is not a valid node name.");
        return ApiProtocol.NODES + "/" + name + "/" + action;
    }

    @Command(
            name = "drain",
            description = {
                "Stop placing new sessions on a node.",
                "Running sessions continue. The node stays drained after a restart."
            },
            footer = {"", "Example:", "  carrel drain n3", "  carrel drain n3 --evacuate"})
    static final class Drain extends DrainCommand {
        private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

        /// The command stops following an evacuation whose numbers have not changed for this long.
        private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(10);

        @Option(
                names = "--evacuate",
                description = "Also move the node's homes, replicas and app storage to other nodes. The exit status"
                        + " is 0 when the machine can be removed, and 5 if something is left.")
        boolean evacuate;

        @Override
        public Integer call() throws IOException, CommandException, InterruptedException {
            String path = path(evacuate ? "evacuate" : "drain");
            ApiClient client = client();
            if (evacuate) return report(follow(client, client.post(path, Map.of(), DrainInfo.class)));
            NodeInfo node = client.post(path, Map.of(), NodeInfo.class);
            if (server.json) printJson(node);
            else {
                println(Formatting.clean(node.name())
                        + " no longer accepts new sessions. You can shut the node down once its sessions have ended."
                        + (node.sessions() == 0
                                ? " No sessions are left."
                                : " Sessions left: " + node.sessions() + "."));
                printWaitingUsers(client, path);
            }
            return ExitCode.OK.code();
        }

        /// The node has been drained, so a failure here does not fail the command.
        private void printWaitingUsers(ApiClient client, String path) {
            try {
                DrainInfo drain = client.get(path, DrainInfo.class);
                if (drain.evacuating()) {
                    println(name + " is being evacuated. If you shut it down before that has finished, the users whose"
                            + " homes remain cannot work while it is off. To wait for the end, add --evacuate.");
                    return;
                }
                drain.notes().forEach(note -> println(Formatting.clean(note)));
                if (!drain.waiting().isEmpty())
                    println("These users cannot start apps that save files while " + name + " is drained:");
                drain.waiting().forEach(this::print);
            } catch (IOException failed) {
                // COMPAT(0.17.0): A server of version 0.17.0 lacks the route.
                if (failed instanceof ApiException refusal && (refusal.status() == 404 || refusal.status() == 405))
                    return;
                printlnError(Formatting.clean("Could not list the users who have to wait: " + failed.getMessage()));
                printlnError("Users whose homes are on " + name + " cannot work while it is off. To prevent this, add"
                        + " --evacuate.");
            }
        }

        private DrainInfo follow(ApiClient client, DrainInfo first)
                throws IOException, CommandException, InterruptedException {
            if (!server.json) {
                printlnError("Evacuating " + name + ". The work continues if you end this command. To cancel it, run:"
                        + " carrel undrain " + name);
                printlnError("A home that has moved needs a new replica, so the number of replicas left can rise.");
            }
            DrainInfo drain = first;
            String lastProgress = "";
            Instant lastChange = now();
            while (drain.busy() && now().isBefore(lastChange.plus(PROGRESS_TIMEOUT))) {
                String progress = "Homes left: " + drain.homes() + ". Replicas left: " + drain.replicas() + ".";
                if (!progress.equals(lastProgress)) {
                    if (!server.json) printlnError(progress);
                    lastProgress = progress;
                    lastChange = now();
                }
                Thread.sleep(POLL_INTERVAL);
                drain = poll(client);
            }
            return drain;
        }

        private DrainInfo poll(ApiClient client) throws IOException, CommandException {
            try {
                return client.get(path("drain"), DrainInfo.class);
            } catch (IOException failed) {
                ExitCode exit = ExitCode.of(failed);
                if (exit == ExitCode.NOT_SIGNED_IN) throw failed;
                throw new CommandException(
                        exit,
                        "Could not follow the evacuation. If " + name + " has stopped, the evacuation continues when it"
                                + " starts again. Repeat this command to check it.\n"
                                + Formatting.clean("Cause: " + failed.getMessage()));
            }
        }

        private int report(DrainInfo drain) throws CommandException {
            if (!drain.evacuating())
                throw new CommandException(
                        ExitCode.FAILED, "The evacuation ended, because " + name + " was undrained.");
            if (server.json) printJson(drain);
            else {
                if (drain.removable())
                    println(name + " can be removed. Stop Carrel on it. If `carrel nodes` still lists it afterward,"
                            + " run: carrel forget " + name);
                else
                    println(name + " cannot be removed yet. Homes left: " + drain.homes() + ". Replicas left: "
                            + drain.replicas() + ". The evacuation continues; repeat this command to check it.");
                drain.left().forEach(this::print);
                drain.notes().forEach(note -> println(Formatting.clean(note)));
            }
            return (drain.removable() ? ExitCode.OK : ExitCode.UNAVAILABLE).code();
        }

        private void print(DrainItem item) {
            int omitted = item.count() - item.names().size();
            println(Formatting.clean("  " + item.kind() + ": " + String.join(", ", item.names())
                    + (omitted > 0 ? " and " + omitted + " more" : "")));
            println(Formatting.clean("    Reason: " + item.reason() + "."));
            println(Formatting.clean("    " + item.remedy()));
        }
    }

    @Command(
            name = "undrain",
            description = "Let a drained node accept new sessions again, and end its evacuation.",
            footer = {"", "Example:", "  carrel undrain n3"})
    static final class Undrain extends DrainCommand {
        @Override
        public Integer call() throws IOException, CommandException {
            String path = path("undrain");
            NodeInfo node = client().post(path, Map.of(), NodeInfo.class);
            if (server.json) printJson(node);
            else println(Formatting.clean(node.name()) + " accepts new sessions again.");
            return ExitCode.OK.code();
        }
    }
}
