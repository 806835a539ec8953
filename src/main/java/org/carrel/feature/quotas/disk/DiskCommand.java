package org.carrel.feature.quotas.disk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.api.BatchClient;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandErrorMessages;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel disk`, which lists the users' disk use.
@Command(
        name = "disk",
        description = "Show each user's disk use and disk quota.",
        footer = {"", "Example:", "  carrel disk", "  carrel disk --group students --measure"})
public final class DiskCommand extends ApiCommand {
    @Option(names = "--group", paramLabel = "GROUP", description = "Show only the members of this group.")
    Optional<String> group = Optional.empty();

    @Option(names = "--measure", description = "Measure the home directories now, which can take several minutes.")
    boolean measure;

    @Override
    public Integer call() throws IOException {
        ApiClient client = client();
        boolean hasFailed = measure && !measureAll(client);
        List<DiskUseInfo> users = list(client);
        if (server.json) printJsonItems(users);
        else
            printTable(
                    List.of("USER", "USED", "QUOTA", "STATUS", "MEASURED"),
                    users.stream().map(this::row).toList());
        return (hasFailed ? ExitCode.FAILED : ExitCode.OK).code();
    }

    private List<DiskUseInfo> list(ApiClient client) throws IOException {
        return client.list(DiskUseResources.DISK_USE, DiskUseInfo.class).stream()
                .filter(info -> group.map(info.groups()::contains).orElse(true))
                .toList();
    }

    /// @return whether every home directory was measured
    private boolean measureAll(ApiClient client) throws IOException {
        List<String> users = list(client).stream().map(DiskUseInfo::user).toList();
        List<String> measured = new ArrayList<>();
        var batch = new BatchClient(client, ApiProtocol.BATCH, "POST", DiskUseResources.DISK_USE + "/{}/measure");
        batch.sendAll(users, (user, response) -> {
            try {
                response.body();
                measured.add(user);
                if (environment().terminal()) printlnError("Measured " + measured.size() + " of " + users.size() + ".");
            } catch (ApiException refused) {
                printlnError(CommandErrorMessages.serverMessage(refused));
            }
        });
        return measured.size() == users.size();
    }

    private List<String> row(DiskUseInfo info) {
        return List.of(
                info.user(),
                info.usedBytes() == null ? "" : Formatting.bytes(info.usedBytes()),
                info.limitBytes() == null ? "unlimited" : Formatting.bytes(info.limitBytes()),
                info.usedBytes() == null ? "" : info.level(),
                info.measuredAt() == null ? "never" : Formatting.ago(info.measuredAt(), now()));
    }
}
