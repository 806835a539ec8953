package org.carrel.launch;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.launch.LocalProcesses.Activity;

/// The capability of a launcher that can see sessions that Carrel does not manage.
public interface GuestSessions {
    int MAX_GUESTS = 200;

    /// Returns the sessions that users started without Carrel, directly in an attached server such as RStudio
    /// Server. The list has at most `MAX_GUESTS` entries.
    List<Guest> guests() throws IOException;

    /// @param key a unique ID of the guest's session
    /// @param account the system account that owns the session
    /// @param since the start time, accurate to about a second
    record Guest(String key, String account, Instant since, Usage usage, Optional<Activity> activity) {}
}
