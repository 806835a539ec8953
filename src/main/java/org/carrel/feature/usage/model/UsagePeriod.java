package org.carrel.feature.usage.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.usage.api.ResourceConsumption;
import org.carrel.feature.usage.api.UsageCategory;

/// A ledger row: a continuous period during which a session or cloud instance had one usage category and one owner.
///
/// The row's key consists of `subject` and `from`. The periods of one subject have no gaps. Times have millisecond
/// precision.
/// @param subject the session ID or instance token, 1 to 64 characters
/// @param until the end known so far. While the period continues, its row is replaced by one with a later end
/// @param groups the owner's groups when the period started
/// @param app the session's app, or the instance's pool
/// @param place the session's node, or the instance type
/// @param drawn the resources consumed during the period
public record UsagePeriod(
        Subject subject,
        Instant from,
        Instant until,
        UsageCategory use,
        Owner owner,
        Set<String> groups,
        AppId app,
        String place,
        String launcher,
        ResourceConsumption drawn) {
    /// @param machine true for a cloud instance, false for a session
    public record Subject(String name, boolean machine) {
        public Subject {
            require(
                    !name.isEmpty() && name.length() <= 64,
                    "a session or machine name in the usage ledger must have 1 to 64 characters");
        }
    }

    public UsagePeriod {
        groups = Set.copyOf(groups);
        require(!until.isBefore(from), "a usage period cannot end before it starts");
    }

    /// Returns a copy with a later end and a new total consumption. The period is never shortened.
    UsagePeriod extend(Instant later, ResourceConsumption consumption) {
        return between(from, later.isAfter(until) ? later : until, consumption);
    }

    UsagePeriod between(Instant start, Instant end, ResourceConsumption consumption) {
        return new UsagePeriod(subject, start, end, use, owner, groups, app, place, launcher, consumption);
    }

    UsagePeriod withLauncher(String other) {
        return other.equals(launcher)
                ? this
                : new UsagePeriod(subject, from, until, use, owner, groups, app, place, other, drawn);
    }

    /// Returns a copy with a later end and the same consumption.
    public UsagePeriod until(Instant later) {
        return extend(later, drawn);
    }

    public Duration length() {
        return Duration.between(from, until);
    }
}
