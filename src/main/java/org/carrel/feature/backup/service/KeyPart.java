package org.carrel.feature.backup.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/// The files of the cluster key, as a tar archive for the backup. The node that creates the backup always uses its own
/// copy of the key. Otherwise, a node without the key could obtain it by requesting a backup.
/// @param files the file contents by name, or an empty map if this node joined with a token
public record KeyPart(Map<String, byte[]> files) implements BackupPart {
    private static final int MAX_FILE_BYTES = 64 << 10;

    public KeyPart {
        files = Map.copyOf(files);
    }

    @Override
    public List<String> write(OutputStream to) throws IOException {
        TarArchiveOutputStream tar = Tarballs.writer(to);
        for (var file : new TreeMap<>(files).entrySet())
            Tarballs.add(tar, file.getKey(), file.getValue(), Instant.EPOCH);
        tar.finish();
        return files.isEmpty()
                ? List.of("this node joined with a token and does not have the cluster's private key; create the"
                        + " backup on a node that has the key, such as the node where you ran `carrel init`")
                : List.of();
    }

    /// Returns whether the directory has the key of another cluster. Line breaks in PEM have no meaning.
    boolean differsFrom(Path directory) throws IOException {
        byte[] certificate = files.get("ca.crt");
        Path present = directory.resolve("ca.crt");
        return certificate != null
                && Files.isReadable(present)
                && !withoutSpaces(certificate).equals(withoutSpaces(Files.readAllBytes(present)));
    }

    private static String withoutSpaces(byte[] pem) {
        return new String(pem, StandardCharsets.US_ASCII).replaceAll("\\s", "");
    }

    public static KeyPart read(InputStream from) throws IOException {
        TarArchiveInputStream tar = Tarballs.reader(from);
        Map<String, byte[]> files = new HashMap<>();
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            String name = entry.getName();
            if (!name.matches("[a-z][a-z.]{0,19}") || entry.getSize() > MAX_FILE_BYTES)
                throw new IOException("the archive is damaged: " + name + " is not a valid cluster key file");
            files.put(name, tar.readAllBytes());
        }
        return new KeyPart(files);
    }
}
