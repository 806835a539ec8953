package org.carrel.launch;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Optional;

/// The status properties of an RStudio `rsession` process. Each property is one file in `session-*/properites` (sic).
/// The file names are the same in all RStudio releases from 2022.02 to 2026.08 (`RActiveSessions.hpp`,
/// `RActiveSessionStorage.cpp`).
///
/// RStudio writes `last-used` only when the session starts and ends. It writes `executing` before and shortly after
/// each R command (`SessionConsoleInput.cpp`). The modification time of `executing` therefore shows the latest
/// activity.
/// @param running 1 while the session runs
/// @param executing 1 while R executes a command
/// @param lastUsed fractional milliseconds since the epoch
/// @param state `saved` after the session has saved its state
/// @param suspended when the session last began to save its state, in UTC without a zone. After the user returns, the
///     value is `not-a-date-time`.
public record RSessionProperties(String running, String executing, String lastUsed, String state, String suspended) {
    private static final String SAVED = "saved";
    /// The tolerance for comparing times. Some of RStudio's property files truncate times to whole seconds.
    private static final Duration TIME_TOLERANCE = Duration.ofSeconds(1);

    public boolean isRunning() {
        return running.equals("1");
    }

    public boolean isExecuting() {
        return isRunning() && executing.equals("1");
    }

    /// Returns whether the session is saving its state. RStudio has no property for this. The method checks whether
    /// a save began after the session last started and has not completed.
    public boolean isSaving() {
        if (!isRunning() || state.equals(SAVED)) return false;
        Instant startedAt = startedAt().orElse(Instant.EPOCH);
        return time(suspended)
                .filter(at -> !at.plus(TIME_TOLERANCE).isBefore(startedAt))
                .isPresent();
    }

    /// Returns the session's start time. If the session has already ended, returns its end time instead.
    public Optional<Instant> startedAt() {
        try {
            double millis = Double.parseDouble(lastUsed);
            return millis > 0 && millis < 1e14 ? Optional.of(Instant.ofEpochMilli((long) millis)) : Optional.empty();
        } catch (NumberFormatException none) {
            return Optional.empty();
        }
    }

    private static Optional<Instant> time(String text) {
        try {
            return Optional.of(LocalDateTime.parse(text).toInstant(ZoneOffset.UTC));
        } catch (DateTimeException none) {
            return Optional.empty();
        }
    }
}
