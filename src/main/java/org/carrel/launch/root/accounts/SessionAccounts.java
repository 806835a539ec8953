package org.carrel.launch.root.accounts;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;

/// Determines the system user that runs a Carrel user's sessions.
///
/// If the settings map the user to a system account, the sessions run as that account. Otherwise Carrel allocates a uid
/// (`Uids`). If the settings add a mapping later, the user keeps the allocated uid until `HomeOwnershipTransfer` has
/// changed the owner of the user's files.
///
/// A session whose owner is an app never runs as a person's system account.
/// @param homes the directory that contains the homes of users without a system account
public record SessionAccounts(SystemAccountMapping rule, Uids uids, Path homes) {
    private static final int MAX_LOOKUPS = 1_000;
    private static final int MAX_REPORTED_PROBLEMS = 10;

    /// Returns the account for the user's sessions. This method may block on the machine's name services.
    /// @throws IOException if the user cannot use the assigned account
    public Account of(Owner user) throws IOException {
        Optional<Integer> assignedUid = rule.isEmpty() ? uids.cached(user) : uids.current(user);
        Optional<Account> own = assignedUid.isEmpty() ? systemAccount(user) : Optional.empty();
        if (own.isPresent()) return own.get();
        int uid = assignedUid.isPresent() ? assignedUid.get() : uids.of(user);
        if (!Uids.isInCarrelRange(uid))
            throw new IOException(user + " has the uid " + uid + ", which this node cannot use. An administrator must"
                    + " correct the setting sessions.extra-uids; `carrel check` shows conflicts");
        return syntheticAccount(user, uid);
    }

    /// Returns the user's account if it can be determined without blocking.
    public Optional<Account> cached(Owner user) {
        if (!rule.isEmpty()) return Optional.empty();
        return uids.cached(user).filter(Uids::isInCarrelRange).map(uid -> syntheticAccount(user, uid));
    }

    private Account syntheticAccount(Owner user, int uid) {
        return new Account(user.value(), uid, uid, homes.resolve(user.value()), SystemAccounts.ASSIGNED_SHELL);
    }

    /// Returns the path of the user's home. The system account's home is used only if it is below `homes`.
    public Path home(Owner user) throws IOException {
        Optional<Account> own = uids.current(user).isPresent() ? Optional.empty() : systemAccount(user);
        return own.map(Account::home).filter(home -> isBelow(homes, home)).orElse(homes.resolve(user.value()));
    }

    /// Returns the reasons why users cannot use the system accounts that `rule` assigns to them. Thousands of
    /// lookups could take minutes, so only the first `MAX_LOOKUPS` users in alphabetical order are checked.
    public static List<String> problems(SystemAccountMapping rule) {
        return rule.accounts().keySet().stream()
                .filter(UserId::isWellFormed)
                .sorted()
                .limit(MAX_LOOKUPS)
                .flatMap(name -> problem(rule, new UserId(name)).stream())
                .limit(MAX_REPORTED_PROBLEMS)
                .toList();
    }

    /// Describes the user's account on this machine, for display.
    public static String describe(Directories directories, UserId user) throws InterruptedException {
        try {
            Optional<Account> own = systemAccount(directories.accounts(), user);
            if (own.isEmpty()) return "none (sessions run with a uid that Carrel assigns)";
            Account account = own.get();
            return account.name() + " (uid " + account.uid() + ")"
                    + pamProblem(directories, account)
                            .map(reason -> ", but sessions cannot start: " + reason)
                            .orElse("");
        } catch (IOException unusable) {
            return "none: " + unusable.getMessage();
        }
    }

    /// Returns why `sessions.pam-service` refuses the account, for example because it has expired.
    static Optional<String> pamProblem(Directories directories, Account account)
            throws IOException, InterruptedException {
        if (directories.pamService().isEmpty()
                || SessionDirectory.FileOwner.self().uid() != 0) return Optional.empty();
        // If the account's home is outside the homes directory, Carrel creates the session's home itself.
        Path home = isBelow(directories.homes(), account.home()) ? account.home() : Path.of("/");
        return new PamSession(directories.pamService().get(), account.withHome(home)).tryOpen();
    }

    private static boolean isBelow(Path homes, Path home) {
        return home.startsWith(homes) && !home.equals(homes);
    }

    private static Optional<String> problem(SystemAccountMapping rule, UserId user) {
        try {
            systemAccount(rule, user);
            return Optional.empty();
        } catch (IOException unusable) {
            return Optional.of(String.valueOf(unusable.getMessage()));
        }
    }

    /// The account belongs to the system, so no session can run as that account.
    public static final class ReservedAccountException extends IOException {
        public ReservedAccountException(String message) {
            super(message);
        }
    }

    /// Looks up the system account that the settings assign to the user.
    public Optional<Account> systemAccount(Owner user) throws IOException {
        return systemAccount(rule, user);
    }

    /// Looks up the system account that `rule` assigns to the user. The machine's name services may block.
    /// @throws IOException if the lookup fails, or if the user cannot use the account
    public static Optional<Account> systemAccount(SystemAccountMapping rule, Owner user) throws IOException {
        List<String> names = user instanceof UserId person ? rule.accountNamesOf(person) : List.of();
        if (names.isEmpty()) return Optional.empty();
        Optional<Account> account = Optional.empty();
        for (String name : names) if (account.isEmpty()) account = SystemAccounts.find(name);
        if (account.isEmpty() && rule.usesPattern(user)) account = findIgnoringCase(names.getLast(), user);
        if (account.isEmpty() && rule.listsExplicitly(user))
            throw new IOException("sessions.accounts assigns the system account " + names.getFirst() + " to " + user
                    + ", but that account does not exist on this node; create the account, or change the setting");
        if (account.isPresent() && !account.get().isPersonal())
            throw new ReservedAccountException("the account " + account.get().name() + " has uid "
                    + account.get().uid() + ", which is outside the range for regular users. The uid must be at least "
                    + SystemAccounts.MIN_UID
                    + " and not below UID_MIN in /etc/login.defs; assign a different account to " + user
                    + " in sessions.accounts");
        return account;
    }

    /// User names are lower case, but an account such as `Anna.B` is found only by its exact name.
    private static Optional<Account> findIgnoringCase(String name, Owner user) throws IOException {
        List<String> spellings = SystemAccounts.localSpellingsOf(name);
        if (spellings.size() > 1)
            throw new IOException("the system accounts " + String.join(" and ", spellings)
                    + " differ only in case; assign one of them to " + user + " in sessions.accounts");
        return spellings.isEmpty()
                ? Optional.empty()
                : SystemAccounts.find(spellings.getFirst()).filter(Account::isPersonal);
    }
}
