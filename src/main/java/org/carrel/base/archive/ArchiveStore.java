package org.carrel.base.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.base.Digests;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.domain.Digest;

/// A content-addressed store for archives and other files that nodes exchange. Each file is named by its
/// digest, so it has the same name on every node. Files are added atomically.
public final class ArchiveStore {
    public static final int MAX_PIECE_BYTES = 1 << 20;

    private static final int BUFFER = 64 << 10;
    /// The number of bytes written between two checks of the free disk space.
    private static final long SPACE_CHECK_BYTES = 16L << 20;

    private final Path directory;
    private final long reserveBytes;

    /// Validates an archive before it is stored.
    public interface Check<T, E extends Exception> {
        T of(Path archive) throws E;
    }

    /// @param checked the result of the [Check]
    public record Stored<T>(Digest digest, long bytes, T checked) {}

    /// Opens the store and deletes any incomplete files that an earlier Carrel process left behind.
    /// @param reserveBytes the disk space that must stay free, so that sessions can start
    public ArchiveStore(Path directory, long reserveBytes) throws IOException {
        this.directory = directory;
        this.reserveBytes = reserveBytes;
        for (Path file : PrivateDirectory.list(directory)) if (isUnfinished(file)) Files.delete(file);
    }

    public static boolean isUnfinished(Path file) {
        return file.toString().endsWith(AtomicFile.TEMP_SUFFIX);
    }

    public Path path(Digest digest) {
        return directory.resolve(digest.value());
    }

    public boolean has(Digest digest) {
        return Files.exists(path(digest));
    }

    /// @param beforeStoring receives the digest just before the file gets its name
    public <T, E extends Exception> Stored<T> put(
            InputStream from, long limit, Check<T, E> check, Consumer<Digest> beforeStoring) throws IOException, E {
        Path temporary = Files.createTempFile(PrivateDirectory.make(directory), ".", AtomicFile.TEMP_SUFFIX);
        try {
            MessageDigest sum = Digests.sha256();
            long bytes;
            try (OutputStream to = new DigestOutputStream(Files.newOutputStream(temporary), sum)) {
                bytes = write(from, to, limit);
            }
            T checked = check.of(temporary);
            Digest digest = new Digest(HexFormat.of().formatHex(sum.digest()));
            AtomicFile.sync(temporary);
            beforeStoring.accept(digest);
            Files.move(temporary, path(digest), StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.sync(directory);
            return new Stored<>(digest, bytes, checked);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private long write(InputStream from, OutputStream to, long limit) throws IOException {
        byte[] buffer = new byte[BUFFER];
        long bytes = 0;
        long room = 0;
        for (int read = from.read(buffer); read >= 0; read = from.read(buffer)) {
            bytes += read;
            if (bytes > limit) throw ArchiveRefusal.tooLarge(limit);
            if (bytes > room) {
                requireFreeSpace(SPACE_CHECK_BYTES);
                room += SPACE_CHECK_BYTES;
            }
            to.write(buffer, 0, read);
        }
        return bytes;
    }

    public void requireFreeSpace(long bytes) throws IOException {
        if (Files.getFileStore(PrivateDirectory.make(directory)).getUsableSpace() - bytes < reserveBytes)
            throw new ArchiveRefusal(
                    ArchiveRefusal.Reason.DISK_FULL, "the server does not have enough disk space for the files");
    }

    /// Returns a piece of an archive. Only the last piece is shorter than [#MAX_PIECE_BYTES].
    public Optional<byte[]> piece(Digest digest, long offset) throws IOException {
        try (InputStream file = Files.newInputStream(path(digest))) {
            file.skipNBytes(offset);
            return Optional.of(file.readNBytes(MAX_PIECE_BYTES));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    public List<Digest> all() throws IOException {
        return PrivateDirectory.list(directory).stream()
                .map(file -> String.valueOf(file.getFileName()))
                .filter(Digest::isWellFormed)
                .map(Digest::new)
                .toList();
    }

    /// Returns the SHA-256 digest of a text.
    public static Digest digest(String text) {
        return new Digest(HexFormat.of().formatHex(Digests.sha256(text)));
    }
}
