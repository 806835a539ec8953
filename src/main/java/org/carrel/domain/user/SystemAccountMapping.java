package org.carrel.domain.user;

import static org.carrel.domain.Require.require;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Maps Carrel users to operating system accounts.
/// @param accounts maps at most `MAX_ENTRIES` user names to account names. The key `*` matches all unlisted users. The
///     value `*` means the account with the same name as the user
public record SystemAccountMapping(Map<String, String> accounts) {
    public static final SystemAccountMapping NONE = new SystemAccountMapping(Map.of());
    public static final String WILDCARD = "*";
    public static final int MAX_ENTRIES = 10_000;

    private static final Pattern ACCOUNT = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.@\\\\+-]{0,63}");

    public SystemAccountMapping {
        accounts = Map.copyOf(accounts);
        require(accounts.size() <= MAX_ENTRIES, "at most " + MAX_ENTRIES + " system accounts can be listed");
        accounts.values().forEach(account -> require(isAccount(account), "invalid system account name: " + account));
    }

    public static boolean isAccount(String name) {
        return name.equals(WILDCARD) || ACCOUNT.matcher(name).matches();
    }

    public boolean isEmpty() {
        return accounts.isEmpty();
    }

    /// Returns whether the user is listed by name, and not just matched by the wildcard.
    public boolean listsExplicitly(Owner user) {
        return accounts.containsKey(user.value());
    }

    /// @return empty if the user has no system account
    public Optional<String> accountOf(Owner user) {
        String named = accounts.get(user.value());
        String account = named == null ? accounts.get(WILDCARD) : named;
        if (account == null) return Optional.empty();
        String own = account.equals(WILDCARD) ? user.value() : account;
        return ACCOUNT.matcher(own).matches() ? Optional.of(own) : Optional.empty();
    }
}
