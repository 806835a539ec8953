package org.carrel.feature.quotas.term;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.carrel.base.Digests;
import org.carrel.base.file.Durable;
import org.carrel.base.file.OutgoingTransfer;

/// Saves a user's archive as a compressed tar file, and verifies the file.
final class ArchiveFile {
    private static final int BUFFER_BYTES = 64 << 10;

    /// Fetches the chunks of an uncompressed tar archive.
    @FunctionalInterface
    interface Chunks {
        OutgoingTransfer.Chunk get(long number) throws IOException;
    }

    private ArchiveFile() {}

    /// Creates the file, which only its owner can read. It gets its name only after it has been verified.
    /// @param mayHaveHome whether to refuse an empty archive. The archive of a home has at least the entry `./`
    /// @return the number of entries in the archive
    /// @throws IOException if the archive is incomplete or damaged, or if the file already exists
    static long save(Chunks chunks, Path directory, String name, boolean mayHaveHome) throws IOException {
        Path partial = Files.createTempFile(directory, name, ".partial");
        try {
            long entries = verify(partial, download(chunks, partial));
            if (mayHaveHome && entries == 0)
                throw new IOException(
                        "the home directory is missing, but a replica or an unreachable node may have the files");
            Path file = directory.resolve(name);
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) throw new FileAlreadyExistsException(file.toString());
            Durable.rename(partial, file);
            return entries;
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /// @return the checksum that the server computed
    private static String download(Chunks chunks, Path file) throws IOException {
        try (OutputStream stored = Files.newOutputStream(file);
                GZIPOutputStream out = new GZIPOutputStream(stored, BUFFER_BYTES)) {
            for (long number = 0; ; number++) {
                OutgoingTransfer.Chunk chunk = chunks.get(number);
                out.write(chunk.bytes());
                if (!chunk.last()) continue;
                if (!chunk.missing().isEmpty())
                    throw new IOException("could not read all files: " + String.join("; ", chunk.missing()));
                return chunk.sum();
            }
        }
    }

    private static long verify(Path file, String expectedSum) throws IOException {
        MessageDigest sum = Digests.sha256();
        long entries = 0;
        try (InputStream stored = Files.newInputStream(file);
                InputStream bytes = new DigestInputStream(new GZIPInputStream(stored, BUFFER_BYTES), sum);
                TarArchiveInputStream tar = new TarArchiveInputStream(bytes)) {
            for (; tar.getNextEntry() != null; entries++) tar.transferTo(OutputStream.nullOutputStream());
            bytes.transferTo(OutputStream.nullOutputStream());
        }
        if (!HexFormat.of().formatHex(sum.digest()).equals(expectedSum))
            throw new IOException("the saved archive has the wrong checksum");
        return entries;
    }
}
