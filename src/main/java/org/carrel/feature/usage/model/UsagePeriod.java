package org.carrel.feature.usage.model;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.usage.api.Drawn;

/// An unbroken time in which one session or rented machine was of one use, and one user's: a row of the ledger.
/// Its `subject` and `from` name it: entered again it replaces itself. The periods of one subject follow each other
/// without a gap.
/// @param subject id of the session, or token of the machine; 1 to 64 characters
/// @param from    to the millisecond, like `until`
/// @param until   as far as it is known: a period that goes on is entered again, longer
/// @param groups  of its owner when it began
/// @param app     for a machine its pool
/// @param place   node of the session, or type of the machine
/// @param drawn   in this time
public record UsagePeriod(
        Subject subject,
        Instant from,
        Instant until,
        Use use,
        Owner owner,
        Set<String> groups,
        AppId app,
        String place,
        String launcher,
        Drawn drawn) {
    /// @param machine a rented one, not a session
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

    /// The same, as far as it is known later. It never gets shorter.
    UsagePeriod grown(Instant later, Drawn taken) {
        Instant end = later.isAfter(until) ? later : until;
        return new UsagePeriod(subject, from, end, use, owner, groups, app, place, launcher, taken);
    }

    UsagePeriod by(String other) {
        return other.equals(launcher)
                ? this
                : new UsagePeriod(subject, from, until, use, owner, groups, app, place, other, drawn);
    }

    /// The same, when nothing more is known than that it goes on.
    public UsagePeriod until(Instant later) {
        return grown(later, drawn);
    }

    public Duration length() {
        return Duration.between(from, until);
    }
}
