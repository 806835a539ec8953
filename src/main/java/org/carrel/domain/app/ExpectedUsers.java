package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import org.carrel.domain.machine.SlotToken;

/// A calendar entry that announces how many users are expected during a period.
/// @param title the title to display
/// @param from the earliest time at which the users arrive
/// @param until the time after which no more users are expected
/// @param users the number of users, 1 to 1000
public record ExpectedUsers(String title, Instant from, Instant until, int users) {
    public ExpectedUsers {
        require(from.isBefore(until), "the calendar entry \"" + title + "\" must end after it starts");
        require(
                users >= 1 && users <= SlotToken.MAX_SLOTS,
                "the number of expected users must be between 1 and 1000, not " + users);
    }

    /// Returns whether the given time is within the period, or within the lead time before it.
    public boolean isOpen(Instant now, Duration lead) {
        return !now.isBefore(from.minus(lead)) && now.isBefore(until);
    }
}
