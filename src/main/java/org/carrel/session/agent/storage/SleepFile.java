package org.carrel.session.agent.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores when a session fell asleep, so that it is still asleep after Carrel restarts. The file is not synced,
/// because a session whose file is lost only falls asleep again.
public final class SleepFile {
    private static final Logger log = LoggerFactory.getLogger(SleepFile.class);
    private static final String NAME = "asleep";

    private SleepFile() {}

    public static Optional<Instant> read(Path directory) {
        try {
            return Optional.of(Instant.ofEpochMilli(
                    Long.parseLong(Files.readString(directory.resolve(NAME)).strip())));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException | NumberFormatException e) {
            log.warn("could not read when a session fell asleep directory={} cause={}", directory, e.toString());
            return Optional.empty();
        }
    }

    /// @param since empty if the session is awake
    public static void write(Path directory, Optional<Instant> since) {
        try {
            if (since.isEmpty()) Files.deleteIfExists(directory.resolve(NAME));
            else Files.writeString(directory.resolve(NAME), since.get().toEpochMilli() + "\n");
        } catch (IOException e) {
            log.warn("could not save whether a session is asleep directory={} cause={}", directory, e.toString());
        }
    }
}
