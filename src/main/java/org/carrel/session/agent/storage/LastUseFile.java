package org.carrel.session.agent.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A session's idle times, stored in a file next to the session's record so that restarting Carrel does not reset them.
/// Time during which Carrel is down does not count as idle, because nobody can use the session then.
///
/// The file can be up to a minute out of date. Carrel never calls fsync on it, because a machine crash ends the
/// sessions anyway.
/// @param sinceInput the time since the user's last input
/// @param sinceBusy the time since the session was last busy or computing
public record LastUseFile(Duration sinceInput, Duration sinceBusy) {
    private static final Logger log = LoggerFactory.getLogger(LastUseFile.class);
    private static final String NAME = "use";
    public static final LastUseFile JUST_NOW = new LastUseFile(Duration.ZERO, Duration.ZERO);
    private static final long MAX_MINUTES = Duration.ofDays(400).toMinutes();

    /// @param directory the directory that contains the session's record
    /// @return the stored idle times, or zero idle times if the file is missing or unreadable
    public static LastUseFile read(Path directory) {
        try {
            String[] minutes = Files.readString(directory.resolve(NAME), StandardCharsets.US_ASCII)
                    .strip()
                    .split(" ");
            if (minutes.length == 2) return new LastUseFile(minutes(minutes[0]), minutes(minutes[1]));
        } catch (NoSuchFileException first) {
            return JUST_NOW;
        } catch (IOException | NumberFormatException broken) {
            log.warn(
                    "could not read the time of a session's last use, so"
                            + " its idle timer was reset file={} cause={}",
                    directory,
                    broken);
        }
        return JUST_NOW;
    }

    /// Writes the file if its content has changed, which happens at most once a minute.
    public void write(Path directory, LastUseFile before) {
        if (text().equals(before.text())) return;
        Path temporary = directory.resolve(NAME + ".new");
        try {
            Files.writeString(temporary, text(), StandardCharsets.US_ASCII);
            Files.move(temporary, directory.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException full) {
            log.debug(
                    "could not save the time when a session was last used file={} cause={}",
                    temporary,
                    full.toString());
        }
    }

    private String text() {
        return sinceInput.toMinutes() + " " + sinceBusy.toMinutes() + "\n";
    }

    private static Duration minutes(String number) {
        return Duration.ofMinutes(Math.clamp(Long.parseLong(number), 0, MAX_MINUTES));
    }
}
