package org.carrel.domain.user;

import static org.carrel.domain.Require.require;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Maps Carrel users to operating system accounts.
/// @param accounts maps at most `MAX_ENTRIES` user names to account names. The key `*` matches unlisted users.
///     A value with one `*`, such as `*` or `jupyter-*`, is a pattern in which `*` stands for the user's name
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

    /// Returns whether the text is an account name or a pattern.
    public static boolean isAccount(String name) {
        return ACCOUNT.matcher(name.replaceFirst("\\*", "a")).matches();
    }

    /// Returns whether the text is a pattern with a prefix or a suffix, such as `jupyter-*`.
    public static boolean hasAffix(String account) {
        return account.contains(WILDCARD) && !account.equals(WILDCARD);
    }

    public boolean isEmpty() {
        return accounts.isEmpty();
    }

    /// Returns whether the user is listed by name, and not just matched by the wildcard.
    public boolean listsExplicitly(Owner user) {
        return accounts.containsKey(user.value());
    }

    /// Returns whether the user is not listed, and the user's name decides the account.
    public boolean usesPattern(Owner user) {
        return !listsExplicitly(user) && accountOfOthers().contains(WILDCARD);
    }

    /// Like [#usesPattern], but only for a pattern with a prefix or a suffix.
    public boolean usesAffix(Owner user) {
        return !listsExplicitly(user) && hasAffix(accountOfOthers());
    }

    /// @return empty if the user has no system account
    public Optional<String> accountOf(Owner user) {
        String account = accounts.getOrDefault(user.value(), accountOfOthers());
        String name = hasAffix(account) && user instanceof UserId person ? person.externalName() : user.value();
        String own = account.replace(WILDCARD, name);
        return ACCOUNT.matcher(own).matches() ? Optional.of(own) : Optional.empty();
    }

    /// Returns the possible names of the user's account, in order of preference. Carrel puts `_` before a name
    /// that starts with a digit, such as a student number, and the account may lack that prefix.
    public List<String> accountNamesOf(UserId user) {
        return accountOf(user).stream()
                .flatMap(name -> name.equals(user.value()) ? Stream.of(name, user.externalName()) : Stream.of(name))
                .distinct()
                .toList();
    }

    /// Tests whether the account can be the user's. User names are lower case, so a pattern ignores case.
    public boolean assigns(UserId user, String account) {
        return accountNamesOf(user).stream()
                .anyMatch(name -> usesPattern(user) ? name.equalsIgnoreCase(account) : name.equals(account));
    }

    /// Returns a user to whom the mapping assigns the account.
    public Optional<UserId> userOf(String account) {
        int start = accountOfOthers().indexOf(WILDCARD);
        int end = account.length() - (accountOfOthers().length() - start - 1);
        String matched = start >= 0 && start < end ? account.substring(start, end) : account;
        // A backup asks this for every home, so a quick test excludes most of the entries.
        Stream<String> listed = accounts.entrySet().stream()
                .filter(it -> it.getValue().endsWith(account) || it.getValue().contains(WILDCARD))
                .map(Map.Entry::getKey);
        return Stream.concat(Stream.of(matched.toLowerCase(Locale.ROOT)), listed)
                .flatMap(name -> UserId.ofTyped(name).stream())
                .filter(user -> assigns(user, account))
                .findFirst();
    }

    private String accountOfOthers() {
        return accounts.getOrDefault(WILDCARD, "");
    }
}
