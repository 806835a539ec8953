package org.carrel.cli;

import java.io.IOException;
import java.util.Map;
import org.carrel.api.ApiProtocol;
import org.carrel.api.NodeInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Implements `carrel drain` and `carrel undrain`, which control whether a node accepts new sessions.
abstract class DrainCommand extends ApiCommand {

    private final String action;
    private final String successMessage;

    @Parameters(paramLabel = "NODE", description = "Name of the node, as shown by `carrel nodes`.")
    String name = "";

    private DrainCommand(String action, String successMessage) {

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
        Drain() {
            super("drain", " no longer accepts new sessions. You can shut the node down once its sessions have ended.");
        }
    }

    @Command(
            name = "undrain",
            description = "Let a drained node accept new sessions again.",
            footer = {"", "Example:", "  carrel undrain n3"})
    static final class Undrain extends DrainCommand {
        Undrain() {
            super("undrain", " accepts new sessions again.");
        }
    }

    @Override
    public Integer call() throws IOException, CommandException {
        if (!name.matches("[a-z0-9-]{1,63}"))
            throw new CommandException(ExitCode.USAGE, "\"" + Formatting.clean(name) + "\" is not a valid node name.");
        NodeInfo node = client().post(ApiProtocol.NODES + "/" + name + "/" + action, Map.of(), NodeInfo.class);
        if (server.json) printJson(node);
        else
            println(Formatting.clean(node.name())
                    + successMessage
                    + (action.equals("drain") ? describeRemainingSessions(node) : ""));
        return ExitCode.OK.code();
    }

    private static String describeRemainingSessions(NodeInfo node) {
        return node.sessions() == 0 ? " No sessions are left." : " Sessions left: " + node.sessions() + ".";
    }
}
