package org.carrel.session.agent.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.json.Json;
import org.carrel.domain.sharing.Sharing;
import org.carrel.session.sharing.SharingJson;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores a session's sharing settings next to its record. If the file cannot be read, only the owner has access.
public final class SharingFile {
    private static final Logger log = LoggerFactory.getLogger(SharingFile.class);
    private static final String NAME = "sharing";
    private static final int MAX_BYTES = 1 << 18;

    private SharingFile() {}

    /// @param directory the directory that contains the session's record
    public static Sharing read(Path directory) {
        Path file = directory.resolve(NAME);
        try {
            if (Files.size(file) > MAX_BYTES) throw new IOException("the file is larger than " + MAX_BYTES + " bytes");
            return Json.readResponse(Files.readAllBytes(file), SharingJson.class)
                    .sharing();
        } catch (NoSuchFileException notShared) {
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

    /// Writes the sharing settings and syncs them to disk before returning.
    public static void write(Path directory, Sharing sharing) throws IOException {
        Path file = directory.resolve(NAME);
        // Delete the old file first, which can succeed even on a full disk. A stale file must never restore access that
        // was revoked.
        Files.deleteIfExists(file);
        if (sharing.equals(Sharing.NONE)) AtomicFile.sync(directory);
        else AtomicFile.replace(file, Json.bytes(SharingJson.of(sharing)));
    }
}
