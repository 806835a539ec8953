package org.carrel.launch.root.accounts;

import java.io.IOException;
import java.util.Optional;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchException;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;

/// Decides whether the privileged starter runs a Slurm command for a user, and with which system account.
/// @param gateway the account of the unprivileged part of Carrel
public record SlurmAccounts(Directories directories, FileOwner gateway) {
    public Account authorize(UserId user, SlurmCommand command) throws LaunchException, InterruptedException {
        // A job runs on another machine and without `no-new-privs`, so root must have allowed jobs in the settings.
        if (!directories.usesSlurm()) throw new LaunchException("this node was not started with `node.engine: slurm`");
        try {
            Account account = SessionAccounts.systemAccount(directories.accounts(), user)
                    .orElseThrow(() -> new LaunchException(
                            Message.of(
                                    "slurm.no-linux-account",
                                    "you have no Linux account on the cluster; ask an administrator for one"),
                            null));
            if (FileOwner.self().uid() != 0)
                throw new LaunchException("Carrel cannot submit jobs for users, because it was not started as root");
            if (account.uid() == gateway.uid() || isSlurmAdministrator(account))
                throw new LaunchException(
                        "the account " + account.name() + " is a service account, so it cannot run jobs");
            // The existing jobs of a locked account must still be listed and canceled.
            if (command instanceof SlurmCommand.Submit) checkCanSubmit(account);
            return account;
        } catch (IOException unusable) {
            throw new LaunchException(String.valueOf(unusable.getMessage()), unusable);
        }
    }

    private void checkCanSubmit(Account account) throws IOException, LaunchException, InterruptedException {
        if (!hasLoginShell(account))
            throw new LaunchException("the account " + account.name() + " has no login shell, so it cannot run jobs");
        Optional<String> refusal = SessionAccounts.pamProblem(directories, account);
        if (refusal.isPresent()) throw new LaunchException(refusal.get());
    }

    /// The uid is not enough to tell. On Debian, `slurm` administers the whole cluster and has the uid 64030.
    public static boolean isSlurmAdministrator(Account account) {
        return account.name().equals("slurm");
    }

    public static boolean hasLoginShell(Account account) {
        return !account.shell().matches(".*/(nologin|false)");
    }
}
