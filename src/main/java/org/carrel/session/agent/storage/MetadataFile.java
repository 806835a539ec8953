package org.carrel.session.agent.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.json.Json;
import org.carrel.domain.node.Metadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores this node's metadata on disk, in a primary file and a backup. This class is thread-safe. The file format is:
/// ```
/// carrel-metadata 1 <CRC32C of the next line, 8 hexadecimal digits>
/// {"entries":{"<key>":"<value>",…}}    UTF-8
/// ```
/// If neither file can be read, both are renamed and the node starts with empty metadata.
public final class MetadataFile {
    private static final Logger log = LoggerFactory.getLogger(MetadataFile.class);
    private static final String HEADER_PREFIX = "carrel-metadata 1 ";
    private static final int MAX_BYTES = 1 << 20;

    private final Path file;
    private final Path backup;
    private final boolean wasLost;
    private volatile Metadata current;

    private record Entries(Map<String, String> entries) {}

    public static MetadataFile open(Path stateDirectory) {
        return new MetadataFile(stateDirectory);
    }

    private MetadataFile(Path directory) {

        this.file = directory.resolve("metadata");
        this.backup = directory.resolve("metadata.bak");
        // The primary file is written before the backup, so the primary is newer if they differ.
        Optional<Metadata> read = read(file).or(() -> read(backup));
        wasLost = read.isEmpty() && (Files.exists(file) || Files.exists(backup));
        if (wasLost) {
            renameDamaged(file);
            renameDamaged(backup);
        }
        current = read.orElse(Metadata.NONE);
    }

    public Metadata current() {
        return current;
    }

    /// Returns whether stored metadata existed at startup but could not be read.
    public boolean wasLost() {
        return wasLost;
    }

    /// Applies the change and syncs it to disk before returning.
    /// @throws IllegalArgumentException if the result would have too many entries
    public synchronized Metadata change(Metadata.Change change) throws IOException {
        Metadata next = current.with(change);
        if (next.equals(current)) return current;
        byte[] bytes = encode(next);
        AtomicFile.replace(file, bytes);
        current = next; // The change is committed once the primary file is written.
        AtomicFile.replace(backup, bytes);
        return next;
    }

    private static byte[] encode(Metadata metadata) {
        String line = Json.text(new Entries(new TreeMap<>(metadata.entries())));
        return (HEADER_PREFIX + checksum(line) + "\n" + line + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static Optional<Metadata> read(Path file) {
        if (!Files.exists(file)) return Optional.empty();
        try {
            if (Files.size(file) > MAX_BYTES) throw new IOException("the file is larger than " + MAX_BYTES + " bytes");
            String[] lines = Files.readString(file).split("\n", -1);
            if (lines.length != 3 || !lines[2].isEmpty())
                throw new IOException("the file does not have exactly two lines");
            if (!lines[0].equals(HEADER_PREFIX + checksum(lines[1]))) throw new IOException("checksum mismatch");
            byte[] body = lines[1].getBytes(StandardCharsets.UTF_8);
            return Optional.of(
                    new Metadata(Json.readResponse(body, Entries.class).entries()));
        } catch (IOException | RuntimeException damaged) {
            log.warn("could not read node metadata file={} cause=\"{}\"", file, damaged.getMessage());
            return Optional.empty();
        }
    }

    private static void renameDamaged(Path file) {
        Path aside = file.resolveSibling(file.getFileName() + ".damaged");
        try {
            if (!Files.exists(file)) return;
            Files.move(file, aside, java.nio.file.StandardCopyOption.REPLACE_EXISTING);
            log.error(
                    "the node metadata file is damaged and was renamed; its entries are lost file={}"
                            + " next=\"inspect the file, then set the missing entries again: carrel meta NODE key=value\"",
                    aside);
        } catch (IOException e) {
            log.error("could not rename the damaged node metadata file file={} cause=\"{}\"", file, e.toString());
        }
    }

    private static String checksum(String line) {
        CRC32C crc = new CRC32C();
        crc.update(line.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
