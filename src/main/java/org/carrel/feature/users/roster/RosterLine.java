package org.carrel.feature.users.roster;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// @param line  of the file, from 1; 0: unknown
/// @param name  as it stands there
/// @param what  `new`, `changed`, `same` or `skipped`
/// @param why   it is skipped
/// @param link  by which a user who has no password chooses one
/// @param mailed whether the link was sent, by this request or in the last hour
/// @param note  what to check about a row that is not skipped
/// @param expires when the link expires
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RosterLine(
        int line,
        @Nullable String user,
        @Nullable String name,
        List<String> groups,
        String what,
        @Nullable String why,
        @Nullable String link,
        boolean mailed,
        @Nullable String email,
        @Nullable String note,
        @Nullable Instant expires) {
    public static RosterLine skipped(int line, String why) {
        return new RosterLine(line, null, null, List.of(), "skipped", why, null, false, null, null, null);
    }

    public RosterLine asMailed() {
        return new RosterLine(line, user, name, groups, what, why, link, true, email, note, expires);
    }
}
