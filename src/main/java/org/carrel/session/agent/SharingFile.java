package org.carrel.session.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.carrel.base.json.Json;
import org.carrel.domain.sharing.Sharing;
import org.carrel.base.file.AtomicFile;
import org.carrel.session.sharing.SharingWords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Who may use a session beside its owner, noted beside its record. What can't be read lets nobody in.
final class SharingFile {
    private static final Logger log = LoggerFactory.getLogger(SharingFile.class);
    private static final String NAME = "sharing";
    private static final int BYTES_MOST = 1 << 18;

    private SharingFile() {}

    /// @param directory of the session's record
    static Sharing read(Path directory) {
        Path file = directory.resolve(NAME);
        try {
            if (Files.size(file) > BYTES_MOST)
                throw new IOException("the file is larger than " + BYTES_MOST + " bytes");
            return Json.readAnswer(Files.readAllBytes(file), SharingWords.class).sharing();
        } catch (NoSuchFileException alone) {
            return Sharing.NONE;
        } catch (IOException | RuntimeException damaged) {
            log.warn(
                    "could not read a session's sharing settings; only the"
                            + " owner can now access the session file={} cause={}",
                    file,
                    damaged.toString());
            return Sharing.NONE;
        }
    }

    /// Returns when it would survive a power cut.
    static void write(Path directory, Sharing sharing) throws IOException {
        Path file = directory.resolve(NAME);
        // a full disk may still take this away: whoever was sent away never comes back by an old file
        Files.deleteIfExists(file);
        if (sharing.equals(Sharing.NONE)) AtomicFile.sync(directory);
        else AtomicFile.replace(file, Json.bytes(SharingWords.of(sharing)));
    }
}
