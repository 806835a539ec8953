package org.carrel.launch.root.accounts;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.launch.root.accounts.SystemAccounts.Account;

/// Builds the `/etc/passwd` and `/etc/group` files that a session sees. The user's entry comes first, and the machine's
/// entries follow. Entries that repeat the user's name or ID are left out. In both formats, the name is the first field
/// and the ID is the third (passwd(5), group(5)).
///
/// The entries of `OtherUsers` come last, so that a user named `postgres` cannot hide the machine's account.
public final class PasswdFiles {
    /// Ends the line of another user, whose home is not shown. No account of the machine has these fields.
    private static final String OTHER_USER = "::/nonexistent/carrel:/bin/false";

    private PasswdFiles() {}

    static String passwd(Account user, String hostEntries) {
        return joined(
                "%s:x:%d:%d::%s:%s".formatted(user.name(), user.uid(), user.gid(), sanitize(user.home()), user.shell()),
                hostEntries);
    }

    static String group(Account user, String hostEntries) {
        return joined("%s:x:%d:".formatted(user.name(), user.gid()), hostEntries);
    }

    /// Returns a line for the passwd file, with its line break.
    static String otherUser(String name, int uid) {
        return name + ":x:" + uid + ":" + uid + OTHER_USER + "\n";
    }

    /// Adds the user's entry to the session files named `passwd` and `group`, if present.
    /// @param otherUsers lines from `otherUser`
    public static Map<String, String> withUserEntries(Map<String, String> files, Account user, String otherUsers) {
        Map<String, String> named = new HashMap<>(files);
        named.computeIfPresent("passwd", (_, text) -> passwd(user, text) + otherUsers);
        named.computeIfPresent("group", (_, text) -> group(user, text));
        return named;
    }

    /// Rebuilds a session's passwd or group file from the machine's current entries, and keeps the entries
    /// of Carrel's users.
    /// @param before the content of the session's file, as this class built it earlier
    static String refresh(String before, String hostEntries) {
        String otherUsers = before.lines()
                .filter(line -> line.endsWith(OTHER_USER))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
        return joined(before.lines().findFirst().orElse(""), hostEntries) + otherUsers;
    }

    private static String joined(String own, String hostEntries) {
        String[] user = own.split(":");
        return Stream.concat(Stream.of(own), hostEntries.lines().filter(line -> !conflicts(user, line.split(":"))))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static boolean conflicts(String[] user, String[] other) {
        return user.length > 2 && other.length > 2 && (other[0].equals(user[0]) || other[2].equals(user[2]));
    }

    /// Replaces the characters that would end a field or a line.
    private static String sanitize(Path home) {
        return home.toString().replaceAll("[:\\n]", "?");
    }
}
