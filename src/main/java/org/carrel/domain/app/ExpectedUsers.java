package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import org.carrel.feature.pools.model.SlotToken;

/// An entry of the calendar: so many users will come.
/// @param title for the pages
/// @param from  when they may begin to come
/// @param until after which nobody of them is waited for
/// @param users 1 to 1000
public record ExpectedUsers(String title, Instant from, Instant until, int users) {
    public ExpectedUsers {
        require(from.isBefore(until), "the calendar entry \"" + title + "\" must end after it starts");
        require(
                users >= 1 && users <= SlotToken.SLOTS_MOST,
                "the number of expected users must be between 1 and 1000, not " + users);
    }

    /// Something is made ready for it, or its users come.
    public boolean isOpen(Instant now, Duration lead) {
        return !now.isBefore(from.minus(lead)) && now.isBefore(until);
    }
}
