package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A user's limits and current usage.
/// @param limited whether the user has exhausted a personal quota and cannot start another session
/// @param silent the nodes that did not report their usage. If there are any, the actual usage may be higher
public record QuotaInfo(
        String user,
        boolean limited,
        List<LimitInfo> sessions,
        List<BudgetInfo> time,
        List<GrantInfo> grants,
        List<String> silent) {

    /// A limit on concurrent sessions.
    /// @param of the scope of the limit: `user`, `user-in-app`, `app` (all users of the app) or `group` (all
    ///     members of the group)
    /// @param name the name of the app or group
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record LimitInfo(String of, @Nullable String name, int used, int most) {}

    /// A limit on session time in the current calendar week.
    /// @param app the app to which the limit applies; absent for the total across all apps
    /// @param again the time at which the budget resets
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record BudgetInfo(@Nullable String app, long usedSeconds, long mostSeconds, Instant again) {}

    /// Extra time or extra sessions that an administrator granted to the user. The limits in `QuotaInfo` already
    /// include the grant.
    public record GrantInfo(String id, long seconds, int sessions, Instant until, String by) {}
}
