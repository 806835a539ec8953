package org.carrel.launch;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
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
/// @param project the directory of the open project, or `none`
public record RSessionProperties(
        String running, String executing, String lastUsed, String state, String suspended, String project) {
    /// The names of the files, in the order of this record's fields. `report.sh` copies the same files.
    public static final List<String> FILES =
            List.of("running", "executing", "last-used", "activity_state", "suspend_timestamp", "project");

    private static final String NO_PROJECT = "none";
    private static final int MAX_PROJECT_LENGTH = 200;
    private static final String SAVED = "saved";
    /// The tolerance for comparing times. Some of RStudio's property files truncate times to whole seconds.
    private static final Duration TIME_TOLERANCE = Duration.ofSeconds(1);

    /// @param values the contents of `FILES`, in that order. Further values are ignored
    public static RSessionProperties of(List<String> values) {
        return new RSessionProperties(
                values.get(0), values.get(1), values.get(2), values.get(3), values.get(4), values.get(5));
    }

    /// Returns the open project in a form that is safe to display. The user controls the file's content.
    public Optional<String> openProject() {
        if (!isRunning() || project.isBlank() || project.equals(NO_PROJECT)) return Optional.empty();
        String start = project.substring(0, Math.min(project.length(), MAX_PROJECT_LENGTH));
        return Optional.of(start.replaceAll("\\p{Cc}", "?"));
    }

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
