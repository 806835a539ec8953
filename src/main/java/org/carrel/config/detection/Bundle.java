package org.carrel.config.detection;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.LongConsumer;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.carrel.base.json.Json;

/// A directory that is ready to be sent. It is packed on the way, so it takes neither memory nor disk.
public final class Bundle {
    private static final int BUFFER_BYTES = 64 << 10;

    private final AppFiles files;
    private final Manifest manifest;
    private final Contents contents;

    /// What the publisher said about the directory.
    /// @param kind         a word of `BundleKind`
    /// @param entrypoint   a file, or `module:object`
    /// @param followsLinks also those that lead out of the directory
    public record Hints(Optional<String> kind, Optional<String> entrypoint, boolean followsLinks) {}

    /// @param kind     a word of `BundleKind`, or what else a manifest says
    /// @param files    bytes by path
    /// @param leftOut  why, by path
    /// @param packages in words
    public record Contents(
            String kind,
            Optional<String> entrypoint,
            SortedMap<String, Long> files,
            SortedMap<String, String> leftOut,
            List<String> packages) {
        public long bytes() {
            return files.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    private Bundle(AppFiles files, Manifest manifest) throws IOException, UnpublishableException {
        this.files = files;
        this.manifest = manifest;
        this.contents = new Contents(
                BundleKind.wordFor(manifest.mode()),
                manifest.entrypoint(),
                files.sizes(),
                files.leftOut(),
                manifest.packages(files));
    }

    public static Bundle of(Path directory, Hints hints) throws IOException, UnpublishableException {
        if (!Files.exists(directory)) throw new UnpublishableException("Directory not found: " + directory);
        if (!Files.isDirectory(directory))
            throw new UnpublishableException(directory + " is a file, not a directory. Specify the app's"
                    + " directory, and select the main file with --entrypoint.");
        Path written = directory.resolve(Manifest.FILE);
        if (Files.exists(written)) {
            Manifest manifest = Manifest.read(written);
            if (hints.kind().isPresent() || hints.entrypoint().isPresent())
                throw new UnpublishableException(written + " already defines the app's kind and main file. Omit"
                        + " --kind and --entrypoint, or remove the manifest.");
            return new Bundle(AppFiles.of(directory, manifest.listed(), hints.followsLinks()), manifest);
        }
        Optional<BundleKind> kind = hints.kind().flatMap(BundleKind::named);
        if (hints.kind().isPresent() && kind.isEmpty())
            throw new UnpublishableException("--kind must be one of: " + String.join(", ", new BundleKind.Words()));
        AppFiles files = AppFiles.of(directory, Collections.emptyNavigableSet(), hints.followsLinks());
        return new Bundle(files, Manifest.of(files, Entrypoint.of(files, kind, hints.entrypoint())));
    }

    public Contents contents() {
        return contents;
    }

    /// Writes the `tar.gz`, and leaves `out` open. After an exception it is no whole archive.
    /// @param packed is told how many more bytes of the files were read
    public void writeTo(OutputStream out, LongConsumer packed) throws IOException {
        GZIPOutputStream gzip = new GZIPOutputStream(out, BUFFER_BYTES);
        TarArchiveOutputStream tar = new TarArchiveOutputStream(gzip, "UTF-8");
        tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
        tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
        add(tar, Manifest.FILE, Json.bytes(manifest.json()));
        for (var one : files.sizes().entrySet()) add(tar, one.getKey(), one.getValue(), packed);
        tar.finish();
        gzip.finish();
    }

    private static void add(TarArchiveOutputStream tar, String path, byte[] content) throws IOException {
        TarArchiveEntry entry = new TarArchiveEntry(path);
        entry.setSize(content.length);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
    }

    private void add(TarArchiveOutputStream tar, String path, long bytes, LongConsumer packed) throws IOException {
        Path file = files.file(path);
        TarArchiveEntry entry = new TarArchiveEntry(path);
        entry.setSize(bytes);
        entry.setMode(Files.isExecutable(file) ? 0100755 : 0100644);
        // whole seconds: a fraction costs each file a second header
        entry.setModTime(Files.getLastModifiedTime(file).toMillis() / 1000 * 1000);
        tar.putArchiveEntry(entry);
        try (InputStream in = Files.newInputStream(file)) {
            long left = bytes;
            while (left > 0) {
                byte[] piece = in.readNBytes((int) Math.min(left, BUFFER_BYTES));
                if (piece.length == 0) break;
                tar.write(piece);
                packed.accept(piece.length);
                left -= piece.length;
            }
            if (left > 0 || in.read() >= 0)
                throw new IOException(file + " changed during the upload. Publish the app again.");
        }
        tar.closeArchiveEntry();
    }
}
