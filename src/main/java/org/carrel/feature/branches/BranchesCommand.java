package org.carrel.feature.branches;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.carrel.api.ApiClient;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel branches`, which shows and updates the apps that are deployed from a Git branch.
@Command(
        name = "branches",
        description = "Show or update the apps that come from a Git branch.",
        footer = {"", "Example:", "  carrel branches", "  carrel branches --update geyser"})
final class BranchesCommand extends ApiCommand {
    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    @Option(
            names = "--update",
            paramLabel = "APP",
            description = "Deploy the newest commit of the app's branch, and wait for the result.")
    @Nullable
    String app;

    @Override
    public Integer call() throws IOException, InterruptedException, CommandException {
        if (app != null) update(app);
        else list();
        return ExitCode.OK.code();
    }

    private void list() throws IOException, CommandException {
        List<BranchInfo> branches = client().list(BranchInfo.PATH, BranchInfo.class);
        if (server.json) printJson(branches);
        else if (branches.isEmpty()) println("No app has a `branch` setting.");
        else branches.forEach(this::print);
    }

    private void update(String name) throws IOException, InterruptedException, CommandException {
        ApiClient client = client();
        BranchInfo status =
                client.post(BranchInfo.PATH + "/" + find(client, name).app() + "/update", Map.of(), BranchInfo.class);
        if (!server.json) printlnError("Waiting for the nodes...");
        Instant deadline = now().plus(TIMEOUT);
        while (status.state().equals(BranchInfo.UPDATING)) {
            if (now().isAfter(deadline))
                throw new CommandException(
                        ExitCode.UNAVAILABLE,
                        "The update has not finished yet. To see its state, run: carrel branches");
            Thread.sleep(POLL_INTERVAL);
            status = find(client, name);
        }
        if (server.json) printJson(status);
        else print(status);
        if (status.state().equals(BranchInfo.FAILED))
            throw new CommandException(ExitCode.FAILED, "Could not update " + name + ".");
    }

    private static BranchInfo find(ApiClient client, String name) throws IOException, CommandException {
        return client.list(BranchInfo.PATH, BranchInfo.class).stream()
                .filter(it -> it.app().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        ExitCode.NOT_FOUND,
                        "The app " + Formatting.clean(name) + " does not exist or has no `branch` setting."));
    }

    private void print(BranchInfo status) {
        println(Formatting.clean(status.app() + ": " + status.state()));
        printField("Branch", status.branch() + " of " + status.source());
        printField("Folder", status.folder());
        printField("Commit", status.commit());
        printField("Pending", status.pendingCommit());
        if (status.checkedAt() != null)
            printField(
                    "Checked",
                    status.checkedAt().truncatedTo(ChronoUnit.SECONDS).toString());
        for (BranchInfo.NodeCommitInfo node : status.nodes())
            printField(
                    "Node",
                    node.node()
                            + (node.commit() == null
                                    ? " does not serve this branch yet"
                                    : " serves " + LocalBranches.abbreviate(node.commit())));
        status.errors().forEach(error -> printField("Error", error));
    }

    private void printField(String label, @Nullable String value) {
        if (value != null) println("  %-9s%s".formatted(label + ":", Formatting.clean(value)));
    }
}
