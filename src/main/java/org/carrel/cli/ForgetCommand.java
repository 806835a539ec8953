package org.carrel.cli;

import java.io.IOException;
import java.util.List;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.ForgetRequest;
import org.carrel.api.NodeInfo;
import org.carrel.api.ShutOutInfo;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel forget`, which removes a node from the cluster or revokes its access.
@Command(
        name = "forget",
        description = {
            "Remove a node from the cluster, or revoke its access.",
            "Use this command when a node is permanently gone. By default, the node"
                    + " is removed from the node list, but its access is not revoked.",
            "With --revoke, the removed node can no longer connect to the cluster,"
                    + " even if it is still running. The revocation takes effect immediately."
                    + " If the revoked node has a copy of the cluster key, it could rejoin"
                    + " under a new identity. To prevent this, create a new cluster key."
        },
        footer = {
            "",
            "Example:",
            "  carrel forget n3 --yes",
            "  carrel forget n3 --revoke",
            "  carrel forget --list",
            "  carrel forget n3 --undo"
        })
final class ForgetCommand extends ApiCommand {

    @Parameters(
            paramLabel = "NODE",
            arity = "0..1",
            description = "Name of the node, as shown by `carrel nodes`. With"
                    + " --revoke or --undo, you can also give the node ID.")
    String name = "";

    @ArgGroup
    Mode mode = new Mode();

    /// These options are mutually exclusive.
    static final class Mode {
        @Option(names = "--revoke", description = "Revoke the node, so that all other nodes refuse its connections.")
        boolean revoke;

        @Option(names = "--undo", description = "Allow a revoked node to connect again.")
        boolean undo;

        @Option(names = "--list", description = "List the revoked nodes.")
        boolean list;
    }

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    boolean yes;

    @Override
    public Integer call() throws IOException, CommandException {
        if (mode.list != name.isEmpty())
            throw new CommandException(
                    ExitCode.USAGE,
                    mode.list
                            ? "--list cannot be used with a node name."
                            : "A node name is required. To list the nodes, run: carrel nodes");
        if (!mode.list && !name.matches("[a-z0-9-]{1,63}"))
            throw new CommandException(ExitCode.USAGE, "\"" + Formatting.clean(name) + "\" is not a valid node name.");
        ApiClient client = client();
        if (mode.list) list(client.list(ApiProtocol.REVOKED_NODES, ShutOutInfo.class));
        else if (mode.undo) undo(client.delete(ApiProtocol.REVOKED_NODES + "/" + name, ShutOutInfo.class));
        else forget(client);
        return ExitCode.OK.code();
    }

    private void forget(ApiClient client) throws IOException, CommandException {
        String question = mode.revoke
                ? "Revoke node " + name + "? All other nodes will refuse its connections, and users"
                        + " will lose their sessions on that node. [y/N] "
                : "Remove node " + name + "? Users will lose access to any sessions still running on that node. [y/N] ";
        if (environment().terminal() && !yes && !environment().confirm(question))
            throw new CommandException(ExitCode.FAILED, "Canceled. The node was not removed.");
        NodeInfo node = client.post(
                ApiProtocol.NODES + "/" + name + "/forget",
                new ForgetRequest(mode.revoke ? Boolean.TRUE : null),
                NodeInfo.class);
        if (!environment().terminal() && !yes)
            printlnError((mode.revoke
                            ? "Users have lost their sessions on node "
                            : "Users have lost access to any sessions still running on node ")
                    + Formatting.clean(node.name())
                    + ". Use --yes to suppress this warning.");
        if (server.json) printJson(node);
        else if (!mode.revoke) println("Removed node " + Formatting.clean(node.name()) + ".");
        else {
            println("Revoked node " + Formatting.clean(node.name()) + ".");
            printlnError("If the revoked node has a copy of the cluster key, it could rejoin under a"
                    + " new identity. To prevent this, create a new key for the other nodes.");
        }
    }

    private void undo(ShutOutInfo node) {
        if (server.json) printJson(node);
        else
            println("Node " + Formatting.clean(node.name())
                    + " is no longer revoked. Restart Carrel on that node so that it rejoins the cluster.");
    }

    private void list(List<ShutOutInfo> revoked) {
        if (server.json) printJsonItems(revoked);
        else
            printTable(
                    List.of("NODE", "ID", "SINCE"),
                    revoked.stream()
                            .map(one ->
                                    List.of(one.name(), one.id(), one.since().toString()))
                            .toList());
    }
}
