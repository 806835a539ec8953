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

/// The text of a users file:
///
///     # name:hash:groups      groups separated by commas, may be left out
///     ada:$argon2id$v=19$m=19456,t=2,p=1$…:stats,admin
///     ben:$2y$10$…
///
/// A bad line is reported and left out; the others count.
/// @param faults in the order of the lines; at most `MAX_FAULTS`
public record UserLines(Map<UserId, Entry> entries, List<Fault> faults) {
    public static final int MAX_USERS = 100_000;
    public static final int MAX_FAULTS = 100;
    private static final Pattern GROUP = Pattern.compile("[a-zA-Z0-9_][a-zA-Z0-9_.@-]{0,63}");

    public record Entry(Account account, PasswordHash hash) {}

    /// What doesn't count.
    /// @param line from 1; 0: the file as a whole
    /// @param what a sentence, without the hash
    public record Fault(int line, String what) {}

    public UserLines {
        entries = Map.copyOf(entries);
        faults = List.copyOf(faults);
    }

    public static UserLines parse(String text) {
        return parse(text, Map.of());
    }

    /// @param before what was there when it was read last: most lines are the same, and their entries stay, so that a
    ///               large file leaves little to be collected
    static UserLines parse(String text, Map<UserId, Entry> before) {
        Map<UserId, Entry> entries = new LinkedHashMap<>();
        List<Fault> faults = new ArrayList<>();
        int number = 0;
        for (String line : (Iterable<String>) text.lines()::iterator) {
            number++;
            if (line.isBlank() || line.strip().startsWith("#")) continue;
            try {
                Entry entry = entry(line.strip(), before);
                UserId user = entry.account().user();
                if (entries.size() == MAX_USERS)
                    throw new IllegalArgumentException("the users file can have at most 100,000 users");
                if (entries.putIfAbsent(user, entry) != null)
                    throw new IllegalArgumentException(user + " is already defined on an earlier line");
            } catch (IllegalArgumentException wrong) {
                if (faults.size() < MAX_FAULTS) faults.add(new Fault(number, String.valueOf(wrong.getMessage())));
            }
        }
        return new UserLines(entries, faults);
    }

    /// A line for this file, without line break.
    /// @throws IllegalArgumentException when it would be refused on reading
    public static String line(UserId user, PasswordHash hash, Set<String> groups) {
        String line = user + ":" + hash.text() + ":" + String.join(",", new TreeSet<>(groups));
        entry(line, Map.of());
        return line;
    }

    private static Entry entry(String line, Map<UserId, Entry> before) {
        String[] parts = line.split(":", -1);
        if (parts.length < 2 || parts.length > 3)
            throw new IllegalArgumentException(
                    "expected `name:hash` or `name:hash:groups`, but the number of fields is " + parts.length);
        UserId user = new UserId(parts[0].strip());
        Set<String> groups = groups(parts.length == 3 ? parts[2] : "");
        Entry known = before.get(user);
        if (known != null
                && known.hash().text().equals(parts[1].strip())
                && known.account().groups().equals(groups)) return known;
        PasswordHash hash = new PasswordHash(parts[1].strip());
        return new Entry(new Account(user, groups, Account.stampOf(hash.text())), hash);
    }

    private static Set<String> groups(String list) {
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
