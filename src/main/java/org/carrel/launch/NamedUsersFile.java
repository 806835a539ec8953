package org.carrel.launch;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.carrel.domain.user.UserId;

/// The startup file that lists the other users who have a name in a session, one on each line (docs/adr/0152).
public final class NamedUsersFile {
    public static final String NAME = "named-users";

    /// The size limit of a startup file.
    private static final int MAX_CHARACTERS = 64 * 1024;

    private NamedUsersFile() {}

    /// Leaves out the users that do not fit, because a missing name must not prevent a start.
    public static String text(List<UserId> users) {
        StringBuilder text = new StringBuilder();
        for (UserId user : users) {
            if (text.length() + user.value().length() >= MAX_CHARACTERS) break;
            text.append(user.value()).append('\n');
        }
        return text.toString();
    }

    /// Ignores every line that is not a user name, because root copies the names into a passwd file.
    /// @param files a session's startup files
    public static Stream<UserId> read(Map<String, String> files) {
        return files.getOrDefault(NAME, "").lines().filter(UserId::isWellFormed).map(UserId::new);
    }
}
