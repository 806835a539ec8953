package org.carrel.launch.process;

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
import org.carrel.launch.process.SessionDirectory.FileOwner;
import org.carrel.launch.process.SystemAccounts.Account;

/// Gives files to the accounts that the settings name by now, from the uids that Carrel kept for their users before.
/// As root, and for users who have no session.
public final class HomeHandover {
    private final SessionAccounts accounts;
    private final Path homes;

    /// @param uids the file of those uids
    public HomeHandover(Directories directories, Path uids) throws IOException {
        Uids kept = new Uids(uids);
        kept.read();
        this.homes = directories.homes();
        this.accounts = new SessionAccounts(directories.accounts(), kept, homes);
    }

    /// @param before the uid that has the files now
    /// @param uid    and `gid`, of the account
    public record Change(Owner user, Path home, int before, String account, int uid, int gid) {}

    /// @throws IOException naming an account that the settings give to somebody who can't have it
    public List<Change> due() throws IOException {
        List<Change> due = new ArrayList<>();
        for (Map.Entry<Owner, Integer> one : accounts.uids().all().entrySet()) {
            Optional<Account> account = accounts.machines(one.getKey());
            if (account.isPresent())
                due.add(new Change(
                        one.getKey(),
                        homes.resolve(one.getKey().value()),
                        one.getValue(),
                        account.get().name(),
                        account.get().uid(),
                        account.get().gid()));
        }
        return due;
    }

    /// Broken off, it can be done again.
    public void make(Change change) throws IOException, InterruptedException {
        require(Uids.isOurs(change.before()), "uid " + change.before() + " was not assigned by Carrel");
        for (long pid : Proc.pids())
            if (Proc.uid(pid).orElse(-1) == change.before())
                throw new IOException(
                        "user " + change.user() + " still has processes running with uid " + change.before()
                                + "; find the user's sessions with `carrel sessions --all`, and stop them with `carrel stop`");
        // the copy of a home of another machine lies beside the homes
        for (Path files : List.of(change.home(), homes.resolve(".replica." + change.user())))
            if (Files.isDirectory(files, LinkOption.NOFOLLOW_LINKS))
                changeOwner(
                        files,
                        new FileOwner(change.before(), change.before()),
                        new FileOwner(change.uid(), change.gid()));
        accounts.uids().retire(change.user());
    }

    /// Only what belonged to that uid, and no link is followed: users may have put other people's files there.
    static void changeOwner(Path files, FileOwner from, FileOwner to) throws IOException, InterruptedException {
        String before = from.uid() + ":" + from.gid();
        String account = to.uid() + ":" + to.gid();
        int status = new ProcessBuilder(
                        "chown", "--recursive", "--no-dereference", "-P", "--from=" + before, account, files.toString())
                .inheritIO()
                .start()
                .waitFor();
        if (status != 0)
            throw new IOException(
                    "could not change the owner of some of the files in " + files + " to uid " + to.uid());
    }
}
