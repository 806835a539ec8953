package org.carrel.feature.publishing.service;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.base.file.AtomicFile;

/// Bundles, installed packages, their lists and the logs of builds: each a file that is named by its content, and so is
/// the same on every machine. One is there as a whole or not at all.
public final class ArchiveStore {
    private static final int BUFFER = 64 << 10;
    /// between two looks at the disk
    private static final long STRETCH = 16L << 20;

    private final Path directory;
    private final long mostBytes;
    private final long reserveBytes;

    /// Looks at an archive before it is kept.
    interface Check<T> {
        T of(Path archive) throws PublishRefusal;
    }

    record Stored<T>(Digest digest, long bytes, T checked) {}

    /// Removes what an earlier program was writing.
    /// @param mostBytes    of a new one; what was taken before stays good when that is lowered
    /// @param reserveBytes of the disk stay free: sessions need them to begin
    public ArchiveStore(Path directory, long mostBytes, long reserveBytes) throws IOException {
        this.directory = directory;
        this.mostBytes = mostBytes;
        this.reserveBytes = reserveBytes;
        for (Path file : PrivateDirectory.list(directory)) if (isUnfinished(file)) Files.delete(file);
    }

    public static boolean isUnfinished(Path file) {
        return file.toString().endsWith(AtomicFile.UNFINISHED);
    }

    long mostBytes() {
        return mostBytes;
    }

    Path path(Digest digest) {
        return directory.resolve(digest.value());
    }

    boolean has(Digest digest) {
        return Files.exists(path(digest));
    }

    Digest put(byte[] content) throws IOException {
        try {
            return put(new ByteArrayInputStream(content), archive -> archive).digest();
        } catch (PublishRefusal full) {
            throw new IOException(full.sentence(), full);
        }
    }

    <T> Stored<T> put(InputStream from, Check<T> check) throws IOException, PublishRefusal {
        return put(from, mostBytes, check);
    }

    /// One that another node has taken.
    Digest copy(InputStream from) throws IOException, PublishRefusal {
        return put(from, PublishingRules.SIZE_MOST, archive -> archive).digest();
    }

    private <T> Stored<T> put(InputStream from, long most, Check<T> check) throws IOException, PublishRefusal {
        Path fresh = Files.createTempFile(PrivateDirectory.make(directory), ".", AtomicFile.UNFINISHED);
        try {
            MessageDigest sum = sha256();
            long bytes;
            try (OutputStream to = new DigestOutputStream(Files.newOutputStream(fresh), sum)) {
                bytes = write(from, to, most);
            }
            T checked = check.of(fresh);
            Digest digest = new Digest(HexFormat.of().formatHex(sum.digest()));
            AtomicFile.sync(fresh);
            Files.move(fresh, path(digest), StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.sync(directory);
            return new Stored<>(digest, bytes, checked);
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    private long write(InputStream from, OutputStream to, long most) throws IOException, PublishRefusal {
        byte[] buffer = new byte[BUFFER];
        long bytes = 0;
        long room = 0;
        for (int read = from.read(buffer); read >= 0; read = from.read(buffer)) {
            bytes += read;
            if (bytes > most) throw BundleArchive.tooLarge(most);
            if (bytes > room) {
                requireRoom(STRETCH);
                room += STRETCH;
            }
            to.write(buffer, 0, read);
        }
        return bytes;
    }

    void requireRoom(long bytes) throws IOException, PublishRefusal {
        if (Files.getFileStore(PrivateDirectory.make(directory)).getUsableSpace() - bytes < reserveBytes)
            throw new PublishRefusal(
                    507, "the server does not have enough disk space for the app's files; contact an administrator");
    }

    /// As `PublishDesk.piece`.
    Optional<byte[]> piece(Digest digest, long offset) throws IOException {
        try (InputStream file = Files.newInputStream(path(digest))) {
            file.skipNBytes(offset);
            return Optional.of(file.readNBytes(PublishDesk.PIECE));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    List<Digest> all() throws IOException {
        return PrivateDirectory.list(directory).stream()
                .map(file -> String.valueOf(file.getFileName()))
                .filter(Digest::isWellFormed)
                .map(Digest::new)
                .toList();
    }

    /// Names a text by its content.
    public static Digest digest(String text) {
        return new Digest(HexFormat.of().formatHex(sha256().digest(text.getBytes(StandardCharsets.UTF_8))));
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible); // every Java has SHA-256
        }
    }
}
