package org.carrel.launch.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.user.AccountRule;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.launch.process.SystemAccounts.Account;

/// As whom sessions run: as the person's own account of the machine, where the settings give them one, else with a uid
/// that Carrel keeps for them (`Uids`). Who has such a uid already keeps it until their home is handed over
/// (`HomeHandover`), whatever the settings say by now. What belongs to apps never runs as a person.
/// @param homes where users without an account have theirs
record SessionAccounts(AccountRule rule, Uids uids, Path homes) {
    private static final int LOOKED_UP_MOST = 1_000;
    private static final int TOLD_MOST = 10;

    /// May wait for the machine's name services.
    /// @throws IOException which says why somebody can't work with the account they are given
    Account of(Owner user) throws IOException {
        Optional<Integer> kept = rule.isEmpty() ? uids.known(user) : uids.current(user);
        Optional<Account> own = kept.isEmpty() ? machines(user) : Optional.empty();
        return own.isPresent() ? own.get() : madeUp(user, kept.isPresent() ? kept.get() : uids.of(user));
    }

    /// Without waiting for anybody.
    Optional<Account> known(Owner user) {
        return rule.isEmpty() ? uids.known(user).map(uid -> madeUp(user, uid)) : Optional.empty();
    }

    private Account madeUp(Owner user, int uid) {
        return new Account(user.value(), uid, uid, homes.resolve(user.value()), SystemAccounts.USUAL_SHELL);
    }

    /// Where somebody's files are: in the home of their account, where that is one of `homes`.
    Path home(Owner user) throws IOException {
        Optional<Account> own = uids.current(user).isPresent() ? Optional.empty() : machines(user);
        return own.map(Account::home).filter(home -> isAmong(homes, home)).orElse(homes.resolve(user.value()));
    }

    /// Of the first users that the rule names, in their order: looking up thousands may take minutes.
    static List<String> obstacles(AccountRule rule) {
        return rule.accounts().keySet().stream()
                .filter(UserId::isWellFormed)
                .sorted()
                .limit(LOOKED_UP_MOST)
                .flatMap(name -> obstacle(rule, new UserId(name)).stream())
                .limit(TOLD_MOST)
                .toList();
    }

    /// As whom a user works here, for people.
    static String told(Directories directories, UserId user) throws InterruptedException {
        try {
            Optional<Account> own = machines(directories.accounts(), user);
            if (own.isEmpty()) return "none (sessions run with a uid that Carrel assigns)";
            Account account = own.get();
            return account.name() + " (uid " + account.uid() + ")"
                    + refusal(directories, account)
                            .map(why -> ", but sessions cannot start: " + why)
                            .orElse("");
        } catch (IOException without) {
            return "none: " + without.getMessage();
        }
    }

    private static Optional<String> refusal(Directories directories, Account account)
            throws IOException, InterruptedException {
        if (directories.pamService().isEmpty()
                || SessionDirectory.FileOwner.self().uid() != 0) return Optional.empty();
        // elsewhere Carrel makes it
        Path home = isAmong(directories.homes(), account.home()) ? account.home() : Path.of("/");
        return new PamSession(directories.pamService().get(), account.at(home)).refusal();
    }

    private static boolean isAmong(Path homes, Path home) {
        return home.startsWith(homes) && !home.equals(homes);
    }

    private static Optional<String> obstacle(AccountRule rule, UserId user) {
        try {
            machines(rule, user);
            return Optional.empty();
        } catch (IOException without) {
            return Optional.of(String.valueOf(without.getMessage()));
        }
    }

    /// The account that the settings give them, as the machine knows it.
    Optional<Account> machines(Owner user) throws IOException {
        return machines(rule, user);
    }

    private static Optional<Account> machines(AccountRule rule, Owner user) throws IOException {
        Optional<String> name = user instanceof UserId ? rule.accountOf(user) : Optional.empty();
        if (name.isEmpty()) return Optional.empty();
        Optional<Account> account = SystemAccounts.find(name.get());
        // Carrel puts `_` before a name that starts with a digit, such as a student number.
        if (account.isEmpty() && user instanceof UserId person && name.get().equals("_" + person.forClients()))
            account = SystemAccounts.find(person.forClients());
        if (account.isEmpty() && rule.names(user))
            throw new IOException("sessions.accounts assigns the system account " + name.get() + " to " + user
                    + ", but that account does not exist on this node; create the account, or change the setting");
        if (account.isPresent() && !account.get().isPersons())
            throw new IOException("the account " + name.get() + " has uid "
                    + account.get().uid() + ", which is outside the range for regular users. The uid must be at least "
                    + SystemAccounts.LEAST_UID
                    + " and not below UID_MIN in /etc/login.defs; assign a different account to " + user
                    + " in sessions.accounts");
        return account;
    }
}
