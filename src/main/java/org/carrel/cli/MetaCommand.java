package org.carrel.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.api.MetadataInfo;
import org.carrel.api.MetadataRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel meta`, which lists, sets and removes the metadata of a node.
@Command(
        name = "meta",
        description = {
            "List, set or remove the metadata of a node.",
            "Metadata is stored on the node's disk and is visible from"
                    + " every other node. Do not store secrets in metadata."
        },
        footer = {
            "",
            "Example:",
            "  carrel meta n3 rack=b2 owner=lab-7",
            "  carrel meta n3 --remove rack",
            "  carrel meta n3"
        })
final class MetaCommand extends ApiCommand {

    @Parameters(index = "0", paramLabel = "NODE", description = "Name of the node, as shown by `carrel nodes`.")
    String name = "";

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "KEY=VALUE",
            description = "Entries to set. A key has 1 to 64 characters (`a-z 0-9"
                    + " . _ -`), and a value has up to 256 characters.")
    List<String> entries = new ArrayList<>();

    @Option(names = "--remove", paramLabel = "KEY", description = "Remove the entry with this key. Can be repeated.")
    List<String> removed = new ArrayList<>();

    @Override
    public Integer call() throws IOException, CommandException {
        if (!name.matches("[a-z0-9-]{1,63}"))
            throw new CommandException(ExitCode.USAGE, "\"" + Formatting.clean(name) + "\" is not a valid node name.");
        Map<String, String> set = parseEntries();
        String path = ApiProtocol.NODES + "/" + name + "/metadata";
        ApiClient client = client();
        MetadataInfo now =
                set.isEmpty() && removed.isEmpty() ? client.get(path, MetadataInfo.class) : change(client, path, set);
        if (server.json) printJson(now);
        else if (now.metadata().isEmpty()) println(Formatting.clean(now.node()) + " has no metadata.");
        else new TreeMap<>(now.metadata()).forEach((key, value) -> println(Formatting.clean(key + "=" + value)));
        return ExitCode.OK.code();
    }

    private MetadataInfo change(ApiClient client, String path, Map<String, String> set)
            throws IOException, CommandException {
        try {
            return client.post(path, new MetadataRequest(set, removed), MetadataInfo.class);
        } catch (ApiException refused) {
            // Status 409 means that there are too many entries. Unlike with other conflicts, retrying later does not
            // help.
            if (refused.status() == 409)
                throw new CommandException(ExitCode.FAILED, Formatting.clean(String.valueOf(refused.getMessage())));
            throw refused;
        }
    }

    private Map<String, String> parseEntries() throws CommandException {
        Map<String, String> set = new LinkedHashMap<>();
        for (String entry : entries) {
            int equals = entry.indexOf('=');
            if (equals < 1)
                throw new CommandException(
                        ExitCode.USAGE,
                        "\"" + Formatting.clean(entry)
                                + "\" is not in the form KEY=VALUE. To remove an entry, use --remove KEY.");
            set.put(entry.substring(0, equals), entry.substring(equals + 1));
        }
        return set;
    }
}
