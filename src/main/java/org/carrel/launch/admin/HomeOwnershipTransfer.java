package org.carrel.launch.admin;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.user.Owner;
import org.carrel.launch.root.accounts.ExtraUids;
import org.carrel.launch.root.accounts.SessionAccounts;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.homes.HomesStorage;
import org.carrel.launch.root.host.Chown;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;

/// Changes the owner of a user's files after the settings have given the user a system account. Until then, the files
/// belong to a uid that Carrel assigned. The transfer requires root, and the user must have no running session.
public final class HomeOwnershipTransfer {
    private final SessionAccounts accounts;
    private final Path homes;

    /// @param uids the file that records the uids that Carrel has assigned
    public HomeOwnershipTransfer(Directories directories, Path uids) throws IOException {
        new HomesStorage(directories).verify();
        ExtraUids.activate(directories);
        Uids kept = new Uids(uids);
        kept.read();
        this.homes = directories.homes();
        this.accounts = new SessionAccounts(directories.accounts(), kept, homes);
    }

    /// @param oldUid the uid that currently owns the files
    /// @param uid the uid of the system account that receives the files
    public record Change(Owner user, Path home, int oldUid, String account, int uid, int gid) {}

    /// Returns the ownership transfers that are still needed.
    /// @throws IOException if the settings map a user to a system account that is not allowed. The message names
    ///     the account.
    public List<Change> pending() throws IOException {
        List<Change> pending = new ArrayList<>();
        for (Map.Entry<Owner, Integer> one : accounts.uids().all().entrySet()) {
            Optional<Account> account = accounts.systemAccount(one.getKey());
            if (account.isPresent())
                pending.add(new Change(
                        one.getKey(),
                        homes.resolve(one.getKey().value()),
                        one.getValue(),
                        account.get().name(),
                        account.get().uid(),
                        account.get().gid()));
        }
        return pending;
    }

    /// Performs a transfer. An interrupted transfer can safely be repeated.
    public void apply(Change change) throws IOException, InterruptedException {
        require(Uids.isInCarrelRange(change.oldUid()), "uid " + change.oldUid() + " was not assigned by Carrel");
        for (long pid : Proc.pids())
            if (Proc.uid(pid).orElse(-1) == change.oldUid())
                throw new IOException(
                        "user " + change.user() + " still has processes running with uid " + change.oldUid()
                                + "; find the user's sessions with `carrel sessions --all`, and stop them with `carrel stop`");
        // A replica of a home from another node is stored next to the homes.
        for (Path files : List.of(change.home(), homes.resolve(".replica." + change.user())))
            if (Files.isDirectory(files, LinkOption.NOFOLLOW_LINKS))
                Chown.changeOwner(
                        files,
                        new FileOwner(change.oldUid(), change.oldUid()),
                        new FileOwner(change.uid(), change.gid()));
        accounts.uids().retire(change.user());
    }
}
