package org.carrel.cli;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import org.carrel.web.api.ApiWords;
import org.carrel.base.json.Json;
import org.carrel.web.api.NodeInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `carrel drain NODE` and `carrel undrain NODE`
abstract class DrainCommand implements Callable<Integer> {
    private final CommandEnvironment environment;
    private final String word;
    private final String said;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "NODE", description = "Name of the node, as shown by `carrel nodes`.")
    String name = "";

    private DrainCommand(CommandEnvironment environment, String word, String said) {
        this.environment = environment;
        this.word = word;
        this.said = said;
    }

    @Command(
            name = "drain",
            description = {
                "Stop placing new sessions on a node.",
                "Running sessions continue. The node stays drained after a restart."
            },
            footer = {"", "Example:", "  carrel drain n3"})
    static final class On extends DrainCommand {
        On(CommandEnvironment environment) {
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
    static final class Off extends DrainCommand {
        Off(CommandEnvironment environment) {
            super(environment, "undrain", " accepts new sessions again.");
        }
    }

    @Override
    public Integer call() throws IOException, Failure {
        if (!name.matches("[a-z0-9-]{1,63}"))
            throw new Failure(Exit.USAGE, "\"" + Formatting.clean(name) + "\" is not a valid node name.");
        NodeInfo node =
                server.client(environment).post(ApiWords.NODES + "/" + name + "/" + word, Map.of(), NodeInfo.class);
        if (server.json) environment.out().println(Json.pretty(node));
        else environment.out().println(Formatting.clean(node.name()) + said + (word.equals("drain") ? left(node) : ""));
        return Exit.OK.code();
    }

    private static String left(NodeInfo node) {
        return node.sessions() == 0 ? " No sessions are left." : " Sessions left: " + node.sessions() + ".";
    }
}
