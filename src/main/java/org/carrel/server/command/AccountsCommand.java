package org.carrel.server.command;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.carrel.cli.CommandEnvironment;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.Settings;
import org.carrel.launch.admin.HomeOwnershipTransfer;
import org.carrel.launch.admin.HomeOwnershipTransfer.Change;
import org.carrel.server.FeatureSet;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.host.Privileges;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel accounts`, which transfers users' files to their Linux accounts.
@Command(
        name = "accounts",
        description = {
            "List the users whose files are not yet owned by their Linux account. Mapping a user to a Linux account"
                    + " in `sessions.accounts` does not change the owner of existing files. Those files keep the"
                    + " uid that Carrel assigned earlier.",
            "With --adopt, transfer the files of these users to their"
                    + " Linux accounts. Stop the users' sessions first."
        },
        footer = {"", "Example:", "  sudo carrel accounts", "  sudo carrel accounts --adopt"})
public final class AccountsCommand implements Callable<Integer> {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Settings file (default: carrel.yaml in the standard location).")
    private Optional<Path> file = Optional.empty();

    @Option(
            names = "--adopt",
            description = "Transfer each user's files to their Linux account, after asking for confirmation.")
    private boolean adopt;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    private final FeatureSet features;

    public AccountsCommand(FeatureSet features) {
        this.features = features;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!Privileges.isRoot())
            throw new IOException("only root can change the owner of files; run: sudo carrel accounts");
        if (!(features.configuration(file).load() instanceof Loaded.Usable usable))
            throw new IOException("the settings file has errors; run `carrel check` to list them");
        Settings settings = usable.settings();
        HomeOwnershipTransfer handover =
                new HomeOwnershipTransfer(PrivilegedStartup.directories(settings), PrivilegedStartup.uids(settings));
        List<Change> pending = handover.pending();
        if (pending.isEmpty()) {
            System.out.println("No files need to be transferred to another account.");
            return 0;
        }
        for (Change change : pending)
            System.out.println(change.home() + ": uid " + change.oldUid() + " -> " + change.account() + " (uid "
                    + change.uid() + ")");
        if (!adopt) {
            System.out.println(
                    "Next: run `carrel accounts --adopt` to transfer these files to the accounts listed above.");
            return 0;
        }
        String question = "Transfer these files to the accounts listed above? [y/N] ";
        if (!yes && !CommandEnvironment.ofThisProcess(List::of).confirm(question))
            throw new IOException("nothing was changed because the transfer was not"
                    + " confirmed; use --yes to skip the confirmation");
        for (Change change : pending) handover.apply(change);
        System.out.println("Files transferred. New sessions of these users will run under their Linux accounts.");
        return 0;
    }
}
