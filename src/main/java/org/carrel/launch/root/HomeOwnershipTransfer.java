package org.carrel.launch.root;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.child.ChildProgram;
import org.carrel.domain.user.Owner;
import org.carrel.launch.root.SessionDirectory.FileOwner;
import org.carrel.launch.root.SystemAccounts.Account;

/// Changes the owner of a user's files after the settings have given the user a system account. Until then, the files
/// belong to a uid that Carrel assigned. The transfer requires root, and the user must have no running session.
public final class HomeOwnershipTransfer {
    private static final Duration CHOWN_TIMEOUT = Duration.ofDays(1);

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
                changeOwner(
                        files,
                        new FileOwner(change.oldUid(), change.oldUid()),
                        new FileOwner(change.uid(), change.gid()));
        accounts.uids().retire(change.user());
    }

    /// Recursively changes the owner of files from `from` to `to`. A user may have linked to other users' files, so
    /// the method skips files of other owners and does not follow symbolic links.
    static void changeOwner(Path files, FileOwner from, FileOwner to) throws IOException, InterruptedException {
        chown(files, from.uid() + ":" + from.gid(), to.uid() + ":" + to.gid());
        // Files that were moved out of a group folder have another group.
        chown(files, Integer.toString(from.uid()), Integer.toString(to.uid()));
    }

    private static void chown(Path files, String before, String account) throws IOException, InterruptedException {
        List<String> command = List.of(
                "chown", "--recursive", "--no-dereference", "-P", "--from=" + before, account, files.toString());
        int status = ChildProgram.of(command)
                .errors(Redirect.INHERIT)
                .run(CHOWN_TIMEOUT)
                .status();
        if (status != 0)
            throw new IOException("could not change the owner of some of the files in " + files + " to " + account);
    }
}
