package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A user's limits and current usage.
/// @param limited whether one of the user's personal quotas is exhausted, so that the next start will be refused
/// @param silent the nodes that did not report their usage; the actual usage may be higher
public record QuotaInfo(
        String user,
        boolean limited,
        List<LimitInfo> sessions,
        List<BudgetInfo> time,
        List<GrantInfo> grants,
        List<String> silent) {

    /// A limit on concurrent sessions.
    /// @param of the scope of the limit: `user`, `user-in-app`, `app` (all users of the app) or `group` (all
    ///     members)
    /// @param name the name of the app or group
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record LimitInfo(String of, @Nullable String name, int used, int most) {}

    /// A limit on session time in the current calendar week.
    /// @param app the app to which the limit applies; absent for the total across all apps
    /// @param again the time at which the budget resets
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record BudgetInfo(@Nullable String app, long usedSeconds, long mostSeconds, Instant again) {}

    /// An additional allowance from an administrator. The reported limits already include it.
    public record GrantInfo(String id, long seconds, int sessions, Instant until, String by) {}
}
