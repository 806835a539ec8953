package org.carrel.auth.registry;

import java.util.Optional;
import java.util.Set;
import org.carrel.auth.Account;
import org.carrel.auth.UserDirectory;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;

/// Looks up users in the users file first, and then in the registry. An imported user can be in both.
public record CombinedUsers(UserDirectory file, UserRegistry registry) implements UserDirectory {
    @Override
    public Optional<Account> find(Owner user) {
        Optional<Account> listed = file.find(user);
        if (listed.isPresent()) return listed.filter(it -> !registry.isDisabled(it.user()));
        Optional<Account> registered = registry.find(user);
        Optional<Account> missing = missingLine(user);
        if (missing.isEmpty()) return registered;
        // A file that is cut short must not bring back the password or the groups from the time of the import.
        return registered.flatMap(copy -> missing.filter(
                line -> copy.stamp().equals(line.stamp()) && copy.groups().containsAll(line.groups())));
    }

    /// Limits keep applying to the sessions of a user who cannot sign in.
    @Override
    public Set<String> groupsOf(Owner user) {
        return file.find(user)
                .or(() -> missingLine(user))
                .map(Account::groups)
                .orElseGet(() -> registry.groupsOf(user));
    }

    @Override
    public long version() {
        return file.version() + registry.version();
    }

    public UserStatus statusOf(UserId name) {
        Optional<Account> account = find(name);
        if (account.isPresent()) return new UserStatus.Active(account.get().groups());
        if (registry.isDisabled(name)) return new UserStatus.Disabled();
        if (missingLine(name).isPresent()) return new UserStatus.Missing();
        // The user may be in the users file of other nodes only.
        if (!isRegistered(name)) return new UserStatus.Unknown();
        // An active user has signed in since the first lookup.
        return registry.user(name)
                        .filter(it -> it.mustSignInAgain() || it.isActive())
                        .isPresent()
                ? new UserStatus.SignedOut()
                : new UserStatus.Disabled();
    }

    public boolean isRegistered(UserId name) {
        return registry.user(name).isPresent() && !registry.historyOf(name).belongsToUsersFile();
    }

    /// The line says nothing about a new account that has taken its name.
    private Optional<Account> missingLine(Owner user) {
        return file.findMissing(user)
                .filter(line -> registry.idOf(line.user()).derivedGeneration().isPresent());
    }
}
