package org.carrel.session.agent.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.carrel.base.file.AtomicFile;
import org.carrel.domain.session.MemoryKill;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores a session's latest `MemoryKill` next to its record, so that a restart neither loses nor repeats it.
public final class MemoryKillFile {
    private static final Logger log = LoggerFactory.getLogger(MemoryKillFile.class);
    private static final String NAME = "memory-kill";

    private MemoryKillFile() {}

    public static Optional<MemoryKill> read(Path directory) {
        try {
            String[] fields = Files.readString(directory.resolve(NAME)).strip().split(" ", -1);
            if (fields.length < 4) throw new IOException("the file is incomplete");
            return MemoryKill.Limit.of(fields[2])
                    .map(limit -> new MemoryKill(
                            Instant.ofEpochMilli(Long.parseLong(fields[0])),
                            Long.parseLong(fields[1]),
                            limit,
                            Long.parseLong(fields[3])));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            log.warn("could not read a session's memory kill directory={} cause={}", directory, e.toString());
            return Optional.empty();
        }
    }

    public static void write(Path directory, MemoryKill kill) throws IOException {
        String text = kill.at().toEpochMilli() + " " + kill.count() + " "
                + kill.limit().word() + " " + kill.limitBytes() + "\n";
        AtomicFile.replace(directory.resolve(NAME), text.getBytes(StandardCharsets.US_ASCII));
    }
}
