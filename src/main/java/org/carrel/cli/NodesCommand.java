package org.carrel.cli;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.NodeInfo;
import org.carrel.api.NodeList;
import org.carrel.base.ProgramVersion;
import org.carrel.base.json.Json;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel nodes`, which lists the nodes as a table, as JSON or as an Ansible inventory.
@Command(
        name = "nodes",
        description = {
            "List the nodes of the cluster.",
            "The information comes from the node that this command connects to.",
            "Use --ansible to print a static inventory for Ansible. For a dynamic inventory, give"
                    + " Ansible the following two-line script, which Ansible calls with --list or --host:",
            "  #!/bin/sh",
            "  exec carrel nodes \"$@\""
        },
        footer = {
            "",
            "Example:",
            "  carrel nodes --json",
            "  carrel nodes --ansible > carrel.yml && ansible -i carrel.yml carrel_up -m ping"
        })
final class NodesCommand extends ApiCommand {

    @ArgGroup
    AnsibleOptions ansible = new AnsibleOptions();

    /// These options are mutually exclusive.
    static final class AnsibleOptions {
        @Option(names = "--ansible", description = "Print an Ansible inventory in YAML, or in JSON with --json.")
        boolean inventory;

        @Option(names = "--list", description = "Print an Ansible dynamic inventory in JSON.")
        boolean list;

        @Option(
                names = "--host",
                paramLabel = "NODE",
                description = "Print the Ansible host variables of NODE in JSON.")
        Optional<String> host = Optional.empty();
    }

    @Override
    public Integer call() throws IOException, CommandException {
        ApiClient client = client();
        NodeList list = client.get(ApiProtocol.NODES, NodeList.class);
        List<NodeInfo> nodes = list.items();
        Optional<String> warning = Optional.ofNullable(list.missing())
                .filter(missing -> !missing.isEmpty())
                .map(missing -> "warning: the list is incomplete because these nodes have not been seen since Carrel"
                        + " started: " + Formatting.clean(String.join(", ", missing)));
        warning.ifPresent(environment().err()::println);
        if (ansible.inventory || ansible.list || ansible.host.isPresent())
            environment().out().print(inventory(nodes, client.isLocal(), warning));
        else if (server.json) printJson(list);
        else printNodes(nodes);
        return ExitCode.OK.code();
    }

    private void printNodes(List<NodeInfo> nodes) {
        printTable(
                List.of(
                        "NODE",
                        "STATE",
                        "ADDRESS",
                        "PHI",
                        "HEARTBEAT",
                        "SESSIONS",
                        "CPU",
                        "MEMORY",
                        "LOAD",
                        "VERSION",
                        "REVISION"),
                nodes.stream().map(NodesCommand::row).toList());
        int asleep = nodes.stream().mapToInt(NodesCommand::asleep).sum();
        if (asleep > 0) printlnError("Asleep: " + asleep + ". Sleeping sessions use no slot, so SESSIONS omits them.");
    }

    private static int asleep(NodeInfo node) {
        return Objects.requireNonNullElse(node.sleepingSessions(), 0);
    }

    /// @param warning a warning to include as a comment in the YAML output, which is usually saved and used later
    private String inventory(List<NodeInfo> nodes, boolean isLocal, Optional<String> warning) throws CommandException {
        AnsibleInventory inventory;
        try {
            inventory = new AnsibleInventory(nodes, isLocal);
        } catch (IllegalArgumentException unsafe) {
            throw new CommandException(ExitCode.FAILED, "Could not create the inventory: " + unsafe.getMessage());
        }
        if (ansible.host.isPresent()) {
            String name = ansible.host.get();
            return line(inventory
                    .host(name)
                    .orElseThrow(() -> new CommandException(
                            ExitCode.NOT_FOUND,
                            "Node \"" + Formatting.clean(name)
                                    + "\" not found. To list the nodes, run: carrel nodes")));
        }
        if (ansible.list || server.json) return line(inventory.list());
        return warning.map(text -> "# " + text + "\n").orElse("") + inventory.yaml();
    }

    private static String line(Map<String, Object> value) {
        return Json.pretty(value) + "\n";
    }

    private static List<String> row(NodeInfo node) {
        // The measurements of an unreachable node are stale, so they are not shown.
        boolean measured = !node.state().equals("unreachable");
        return List.of(
                node.name(),
                node.state(),
                Optional.ofNullable(node.address()).orElse("this one"),
                phi(node).orElse("-"),
                Optional.ofNullable(node.lastHeartbeatMs())
                        .map(millis -> Formatting.seconds(millis) + " ago")
                        .orElse("-"),
                (node.sessions() - asleep(node)) + "/" + node.maxSessions(),
                measured ? String.format(Locale.ROOT, "%.0f %%", node.cpuPercent()) : "-",
                measured
                        ? Formatting.bytes(node.memoryUsedBytes()) + "/" + Formatting.bytes(node.memoryTotalBytes())
                        : "-",
                measured ? String.format(Locale.ROOT, "%.2f", node.load1()) : "-",
                node.version().isEmpty() ? "-" : new ProgramVersion(node.version(), node.commit()).toString(),
                Objects.toString(node.revision(), "-"));
    }

    private static Optional<String> phi(NodeInfo node) {
        Double threshold = node.phiThreshold();
        return Optional.ofNullable(node.phi())
                .map(phi -> String.format(Locale.ROOT, "%.1f/%.0f", phi, threshold == null ? 0 : threshold));
    }
}
