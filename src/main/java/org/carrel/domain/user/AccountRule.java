package org.carrel.domain.user;

import static org.carrel.domain.Require.require;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Who has which account of the machine.
/// @param accounts by the user's name, at most `MOST`. `EVERYBODY` stands for whoever isn't named, and as an account
/// for
///                 the one of the user's own name
public record AccountRule(Map<String, String> accounts) {
    public static final AccountRule NONE = new AccountRule(Map.of());
    public static final String EVERYBODY = "*";
    public static final int MOST = 10_000;

    private static final Pattern ACCOUNT = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.@\\\\+-]{0,63}");

    public AccountRule {
        accounts = Map.copyOf(accounts);
        require(accounts.size() <= MOST, "at most " + MOST + " system accounts can be listed");
        accounts.values().forEach(account -> require(isAccount(account), "invalid system account name: " + account));
    }

    public static boolean isAccount(String name) {
        return name.equals(EVERYBODY) || ACCOUNT.matcher(name).matches();
    }

    public boolean isEmpty() {
        return accounts.isEmpty();
    }

    /// This very user stands there, not only everybody.
    public boolean names(Owner user) {
        return accounts.containsKey(user.value());
    }

    /// @return empty when this user has none
    public Optional<String> accountOf(Owner user) {
        String named = accounts.get(user.value());
        String account = named == null ? accounts.get(EVERYBODY) : named;
        if (account == null) return Optional.empty();
        String own = account.equals(EVERYBODY) ? user.value() : account;
        return ACCOUNT.matcher(own).matches() ? Optional.of(own) : Optional.empty();
    }
}
