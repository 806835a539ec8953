package org.carrel.session.agent;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How long a session has not been used, noted beside its record: a restart of Carrel doesn't begin its idle time anew.
/// While Carrel doesn't run the time stands still, since nobody can use a session then.
///
/// A note is up to a minute old, and never forced to the disk: a machine that dies takes its sessions along.
/// @param sinceInput of the user
/// @param sinceBusy  since it worked or computed
record LastUseFile(Duration sinceInput, Duration sinceBusy) {
    private static final Logger log = LoggerFactory.getLogger(LastUseFile.class);
    private static final String NAME = "use";
    static final LastUseFile JUST_NOW = new LastUseFile(Duration.ZERO, Duration.ZERO);
    private static final long MINUTES_MOST = Duration.ofDays(400).toMinutes();

    /// @param directory of the session's record
    /// @return as if it were used now, when nothing is known
    static LastUseFile read(Path directory) {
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

    /// Writes when it says something else than the one before, which is once a minute at most.
    void write(Path directory, LastUseFile before) {
        if (text().equals(before.text())) return;
        Path fresh = directory.resolve(NAME + ".new");
        try {
            Files.writeString(fresh, text(), StandardCharsets.US_ASCII);
            Files.move(fresh, directory.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException full) {
            log.debug("could not save the time when a session was last used file={} cause={}", fresh, full.toString());
        }
    }

    private String text() {
        return sinceInput.toMinutes() + " " + sinceBusy.toMinutes() + "\n";
    }

    private static Duration minutes(String number) {
        return Duration.ofMinutes(Math.clamp(Long.parseLong(number), 0, MINUTES_MOST));
    }
}
