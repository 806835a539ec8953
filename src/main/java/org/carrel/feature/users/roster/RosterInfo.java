package org.carrel.feature.users.roster;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The changes that importing a class list would make or has made.
/// @param guessed the character encoding, if it had to be guessed; names may then be garbled
/// @param headerLine the line of the header row, if the file has one
/// @param invited how many existing users in the list have no password yet and get a new link
/// @param unsent how many emails this request had no time to send; repeat the request to send them
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RosterInfo(
        List<RosterLine> items,
        @Nullable String guessed,
        @Nullable Integer headerLine,
        @Nullable List<RosterColumnInfo> columns,
        @Nullable Integer invited,
        @Nullable Integer unsent) {
    /// @param readAs any of `user`, `number`, `email`, `first-name`, `last-name`, `name` and `groups`; empty if ignored
    public record RosterColumnInfo(String title, List<String> readAs) {}
}
