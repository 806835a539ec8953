package org.carrel.cli;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import org.carrel.base.json.Json;
import org.carrel.web.api.ApiProtocol;
import org.carrel.web.api.NodeInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Implements `carrel drain` and `carrel undrain`, which control whether a node accepts new sessions.
abstract class DrainCommand implements Callable<Integer> {
    private final CommandEnvironment environment;
    private final String action;
    private final String successMessage;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "NODE", description = "Name of the node, as shown by `carrel nodes`.")
    String name = "";

    private DrainCommand(CommandEnvironment environment, String action, String successMessage) {
        this.environment = environment;
        this.action = action;
        this.successMessage = successMessage;
    }

    @Command(
            name = "drain",
            description = {
                "Stop placing new sessions on a node.",
                "Running sessions continue. The node stays drained after a restart."
            },
            footer = {"", "Example:", "  carrel drain n3"})
    static final class Drain extends DrainCommand {
        Drain(CommandEnvironment environment) {
            super(
                    environment,
                    "drain",
                    " no longer accepts new sessions. You can shut the node down once its sessions have ended.");
        }
    }

    @Command(
            name = "undrain",
            description = "Let a drained node accept new sessions again.",
            footer = {"", "Example:", "  carrel undrain n3"})
    static final class Undrain extends DrainCommand {
        Undrain(CommandEnvironment environment) {
            super(environment, "undrain", " accepts new sessions again.");
        }
    }

    @Override
    public Integer call() throws IOException, CommandException {
        if (!name.matches("[a-z0-9-]{1,63}"))
            throw new CommandException(ExitCode.USAGE, "\"" + Formatting.clean(name) + "\" is not a valid node name.");
        NodeInfo node = server.client(environment)
                .post(ApiProtocol.NODES + "/" + name + "/" + action, Map.of(), NodeInfo.class);
        if (server.json) environment.out().println(Json.pretty(node));
        else
            environment
                    .out()
                    .println(Formatting.clean(node.name())
                            + successMessage
                            + (action.equals("drain") ? describeRemainingSessions(node) : ""));
        return ExitCode.OK.code();
    }

    private static String describeRemainingSessions(NodeInfo node) {
        return node.sessions() == 0 ? " No sessions are left." : " Sessions left: " + node.sessions() + ".";
    }
}
