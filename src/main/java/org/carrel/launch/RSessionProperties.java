package org.carrel.launch;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Optional;

/// The status properties that an `rsession` writes, one per file, to `session-*/properites` (sic). The names are the
/// same in all releases from 2022.02 to 2026.08 (`RActiveSessions.hpp`, `RActiveSessionStorage.cpp`).
///
/// `last-used` is written only at the start and the end. The modification time of `executing` shows activity in
/// between, because that file is written when a command starts and shortly after it ends (`SessionConsoleInput.cpp`).
/// @param running 1 while the session runs
/// @param executing 1 while R executes a command
/// @param lastUsed fractional milliseconds since the epoch
/// @param state `saved` after the session has saved its state
/// @param suspended when the session last started to save its state, in UTC without a zone, or `not-a-date-time` after
///     the user has returned
public record RSessionProperties(String running, String executing, String lastUsed, String state, String suspended) {
    private static final String SAVED = "saved";
    /// The tolerance for comparing times, because some of the files truncate them to whole seconds.
    private static final Duration TIME_TOLERANCE = Duration.ofSeconds(1);

    public boolean isRunning() {
        return running.equals("1");
    }

    public boolean isExecuting() {
        return isRunning() && executing.equals("1");
    }

    /// Returns whether the session is saving its state. No property says so directly. A save is in progress if it
    /// started during this run and has not completed.
    public boolean isSaving() {
        if (!isRunning() || state.equals(SAVED)) return false;
        Instant startedAt = startedAt().orElse(Instant.EPOCH);
        return time(suspended)
                .filter(at -> !at.plus(TIME_TOLERANCE).isBefore(startedAt))
                .isPresent();
    }

    /// Returns the start time while the session runs, and the end time afterward.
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
