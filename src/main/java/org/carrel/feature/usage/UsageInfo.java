package org.carrel.feature.usage;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;

/// Who used what.
/// @param zone in which its days begin, as browsers know it: `Europe/Berlin`, `UTC`, `+02:00`
/// @param by `user`, `group`, `app`, `place` or `all`: what each line is of
/// @param items by time, then by name
/// @param silent machines that didn't tell: their part is missing
public record UsageInfo(Instant from, Instant until, String zone, String by, List<Line> items, List<String> silent) {
    /// @param name empty for what belongs to no person: warm sessions, services
    /// @param from of the part of the time that this line is of
    /// @param waitingSeconds in line for the start
    /// @param bootingSeconds until the first answer
    /// @param warmSeconds ready and nobody's
    /// @param idleSeconds somebody's, who was not at it
    /// @param cpuSeconds of one core
    /// @param memoryGibHours one GiB in use for an hour is 1
    /// @param money as the settings have its price, or the engine of rented machines
    /// @param starts that somebody waited for
    /// @param waitedSeconds by people, in line and while it started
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

    /// Browsers have no `Z`, and no `GMT+02:00`.
    public static String zone(ZoneId zone) {
        if (!(zone.normalized() instanceof ZoneOffset offset)) return zone.getId();
        return offset.equals(ZoneOffset.UTC) ? "UTC" : offset.getId();
    }
}
