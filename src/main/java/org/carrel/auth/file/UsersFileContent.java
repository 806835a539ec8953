package org.carrel.auth.file;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.carrel.auth.Account;
import org.carrel.domain.user.UserId;

/// The parsed content of a users file, which has this format:
///
///     # name:hash:groups      groups are optional and separated by commas
///     ada:$argon2id$v=19$m=19456,t=2,p=1$…:stats,admin
///     ben:$2y$10$…
///
/// An invalid line is reported and ignored, and does not affect the other lines.
/// @param faults up to `MAX_FAULTS` errors, in line order
public record UsersFileContent(Map<UserId, Entry> entries, List<Fault> faults) {
    public static final int MAX_USERS = 100_000;
    public static final int MAX_FAULTS = 100;
    private static final Pattern GROUP = Pattern.compile("[a-zA-Z0-9_][a-zA-Z0-9_.@-]{0,63}");

    public record Entry(Account account, PasswordHash hash) {}

    /// An error in the users file.
    /// @param line the line number starting at 1, or 0 if the error concerns the whole file
    /// @param what the error message, which never contains the hash
    public record Fault(int line, String what) {}

    public UsersFileContent {
        entries = Map.copyOf(entries);
        faults = List.copyOf(faults);
    }

    public static UsersFileContent parse(String text) {
        return parse(text, Map.of());
    }

    /// @param previous the entries from the previous read. Unchanged entries are reused, so that reloading a large
    ///     file creates little garbage
    static UsersFileContent parse(String text, Map<UserId, Entry> previous) {
        Map<UserId, Entry> entries = new LinkedHashMap<>();
        List<Fault> faults = new ArrayList<>();
        int number = 0;
        for (String line : (Iterable<String>) text.lines()::iterator) {
            number++;
            if (line.isBlank() || line.strip().startsWith("#")) continue;
            try {
                Entry entry = parseEntry(line.strip(), previous);
                UserId user = entry.account().user();
                if (entries.size() == MAX_USERS)
                    throw new IllegalArgumentException("the users file can have at most 100,000 users");
                if (entries.putIfAbsent(user, entry) != null)
                    throw new IllegalArgumentException(user + " is already defined on an earlier line");
            } catch (IllegalArgumentException wrong) {
                if (faults.size() < MAX_FAULTS) faults.add(new Fault(number, String.valueOf(wrong.getMessage())));
            }
        }
        return new UsersFileContent(entries, faults);
    }

    /// Formats one line of a users file, without a line break.
    /// @throws IllegalArgumentException if the parser would reject the line
    public static String line(UserId user, PasswordHash hash, Set<String> groups) {
        String line = user + ":" + hash.text() + ":" + String.join(",", new TreeSet<>(groups));
        parseEntry(line, Map.of());
        return line;
    }

    private static Entry parseEntry(String line, Map<UserId, Entry> previous) {
        String[] parts = line.split(":", -1);
        if (parts.length < 2 || parts.length > 3)
            throw new IllegalArgumentException(
                    "expected `name:hash` or `name:hash:groups`, but the number of fields is " + parts.length);
        UserId user = new UserId(parts[0].strip());
        Set<String> groups = parseGroups(parts.length == 3 ? parts[2] : "");
        Entry known = previous.get(user);
        if (known != null
                && known.hash().text().equals(parts[1].strip())
                && known.account().groups().equals(groups)) return known;
        PasswordHash hash = new PasswordHash(parts[1].strip());
        return new Entry(new Account(user, groups, Account.stampOf(hash.text())), hash);
    }

    private static Set<String> parseGroups(String list) {
        Set<String> groups = new TreeSet<>();
        for (String group : list.split(",")) {
            if (group.isBlank()) continue;
            if (!GROUP.matcher(group.strip()).matches())
                throw new IllegalArgumentException("a group name must match " + GROUP);
            groups.add(group.strip());
        }
        return groups;
    }
}
