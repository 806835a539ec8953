package org.carrel.feature.usage;

import java.time.Instant;
import java.util.List;

/// A report from the usage ledger.
/// @param zone the time zone that defines the report's days, in a form that browsers accept, such as `Europe/Berlin`,
///     `UTC` or `+02:00`
/// @param by how the lines are grouped: `user`, `group`, `app`, `place` or `all`
/// @param items the lines, sorted by time and then by name
/// @param silent the nodes that did not respond, whose usage is missing
public record UsageInfo(Instant from, Instant until, String zone, String by, List<Line> items, List<String> silent) {
    /// @param name the name by which the line is grouped; empty for usage without a user, such as warm sessions and
    ///     services
    /// @param from the start of the period that this line covers
    /// @param waitingSeconds the time spent in the start queue
    /// @param bootingSeconds the time from launch until the first response
    /// @param warmSeconds the time spent ready but unclaimed
    /// @param idleSeconds the time spent assigned to an inactive user
    /// @param cpuSeconds the CPU time in core-seconds
    /// @param memoryGibHours the memory usage in GiB-hours
    /// @param money the cost, based on the prices from the settings or from the cloud provider
    /// @param starts the number of starts for which a user waited
    /// @param waitedSeconds the time that users waited, in the queue and during startup
    public record Line(
            String name,
            Instant from,
            Instant until,
            double waitingSeconds,
            double bootingSeconds,
            double warmSeconds,
            double usedSeconds,
            double idleSeconds,
            double cpuSeconds,
            double memoryGibHours,
            double money,
            int starts,
            double waitedSeconds) {}
}
