package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one user may have, and has.
/// @param limited whether something that is this user's alone is used up, so that the next start is refused
/// @param silent  machines that didn't tell what was used there: it may be more
public record QuotaInfo(
        String user,
        boolean limited,
        List<LimitInfo> sessions,
        List<BudgetInfo> time,
        List<GrantInfo> grants,
        List<String> silent) {

    /// Sessions at once.
    /// @param of   whose count together: `user`, `user-in-app`, `app` (all its users), `group` (its members)
    /// @param name of the app or the group
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record LimitInfo(String of, @Nullable String name, int used, int most) {}

    /// Time of sessions in this calendar week.
    /// @param app   absent: all together
    /// @param again when it begins anew
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record BudgetInfo(@Nullable String app, long usedSeconds, long mostSeconds, Instant again) {}

    /// What an administrator gave beyond the rules; it is contained in the figures.
    public record GrantInfo(String id, long seconds, int sessions, Instant until, String by) {}
}
