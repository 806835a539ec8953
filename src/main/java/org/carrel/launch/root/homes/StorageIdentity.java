package org.carrel.launch.root.homes;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.carrel.base.file.AtomicFile;
import org.carrel.launch.root.host.Directories;

/// A file with a random value that identifies a storage, wherever the storage is mounted or copied.
record StorageIdentity(Path file) {
    private static final int MAX_BYTES = 64;

    Optional<String> read() throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            String text = new String(content.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII);
            return Optional.of(text.lines().findFirst().orElse(""));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        }
    }

    /// Returns the identity, after creating it if necessary. Nodes that do this at the same time get the same value.
    /// @param wanted the value for a new file, or empty for a random value
    String readOrCreate(Optional<String> wanted) throws IOException {
        Optional<String> present = read();
        if (present.isPresent()) return present.get();
        Path directory = file.resolveSibling("");
        if (Files.notExists(directory)) Directories.create(directory, false);
        String random = UUID.randomUUID().toString();
        Path draft = directory.resolve("." + random + AtomicFile.TEMP_SUFFIX);
        try {
            AtomicFile.replace(draft, (wanted.orElse(random) + "\n").getBytes(StandardCharsets.US_ASCII));
            // Unlike a rename, a link never replaces a file, even on NFS.
            Files.createLink(file, draft);
        } catch (FileAlreadyExistsException anotherNodeWasFirst) {
            // The other node's value applies.
        } finally {
            Files.deleteIfExists(draft);
        }
        AtomicFile.sync(directory);
        return read().orElseThrow(() -> new NoSuchFileException(file.toString()));
    }
}
