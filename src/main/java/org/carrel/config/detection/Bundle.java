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

/// An app directory that is ready for upload. The archive is streamed, so it is never stored in memory or on disk.
public final class Bundle {
    private static final int BUFFER_BYTES = 64 << 10;

    private final AppFiles files;
    private final Manifest manifest;
    private final Contents contents;

    /// The options that the publisher specified.
    /// @param kind the name of a `BundleKind`
    /// @param entrypoint a file, or `module:object`
    /// @param followsLinks whether to follow links that point outside the directory
    public record Hints(Optional<String> kind, Optional<String> entrypoint, boolean followsLinks) {}

    /// A summary of the bundle for the publisher.
    /// @param kind the name of a `BundleKind`, or an unrecognized app mode from the manifest
    /// @param files the size in bytes of each file, keyed by path
    /// @param leftOut the reason for each exclusion, keyed by path
    /// @param packages human-readable descriptions of the app's dependencies
    /// @param notes messages about lists of packages that the server will not read
    public record Contents(
            String kind,
            Optional<String> entrypoint,
            SortedMap<String, Long> files,
            SortedMap<String, String> leftOut,
            List<String> packages,
            List<String> notes) {
        public long bytes() {
            return files.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    private Bundle(AppFiles files, Manifest manifest) throws IOException, UnpublishableException {
        this.files = files;
        this.manifest = manifest;
        this.contents = new Contents(
                BundleKind.optionNameFor(manifest.mode()),
                manifest.entrypoint(),
                files.sizes(),
                files.excluded(),
                manifest.packages(files),
                manifest.unreadPackageFiles(files));
    }

    public static Bundle of(Path directory, Hints hints) throws IOException, UnpublishableException {
        if (!Files.exists(directory)) throw new UnpublishableException("Directory not found: " + directory);
        if (!Files.isDirectory(directory))
            throw new UnpublishableException(directory + " is a file, not a directory. Specify the app's"
                    + " directory, and select the main file with --entrypoint.");
        Path manifestFile = directory.resolve(Manifest.FILE);
        if (Files.exists(manifestFile)) {
            Manifest manifest = Manifest.read(manifestFile);
            if (hints.kind().isPresent() || hints.entrypoint().isPresent())
                throw new UnpublishableException(manifestFile + " already defines the app's kind and main file. Omit"
                        + " --kind and --entrypoint, or remove the manifest.");
            return new Bundle(AppFiles.of(directory, manifest.listedFiles(), hints.followsLinks()), manifest);
        }
        Optional<BundleKind> kind = hints.kind().flatMap(BundleKind::fromName);
        if (hints.kind().isPresent() && kind.isEmpty())
            throw new UnpublishableException(
                    "--kind must be one of: " + String.join(", ", new BundleKind.OptionNames()));
        AppFiles files = AppFiles.of(directory, Collections.emptyNavigableSet(), hints.followsLinks());
        return new Bundle(files, Manifest.of(files, Entrypoint.of(files, kind, hints.entrypoint())));
    }

    public Contents contents() {
        return contents;
    }

    /// Writes the `tar.gz` archive, and leaves `out` open. If an exception is thrown, the archive is incomplete.
    /// @param progress receives the number of file bytes that were read since its previous call
    public void writeTo(OutputStream out, LongConsumer progress) throws IOException {
        GZIPOutputStream gzip = new GZIPOutputStream(out, BUFFER_BYTES);
        TarArchiveOutputStream tar = new TarArchiveOutputStream(gzip, "UTF-8");
        tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
        tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
        add(tar, Manifest.FILE, Json.bytes(manifest.json()));
        for (var one : files.sizes().entrySet()) add(tar, one.getKey(), one.getValue(), progress);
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

    private void add(TarArchiveOutputStream tar, String path, long bytes, LongConsumer progress) throws IOException {
        Path file = files.file(path);
        TarArchiveEntry entry = new TarArchiveEntry(path);
        entry.setSize(bytes);
        entry.setMode(Files.isExecutable(file) ? 0100755 : 0100644);
        // Use whole seconds, because a fraction would add an extended header to every file.
        entry.setModTime(Files.getLastModifiedTime(file).toMillis() / 1000 * 1000);
        tar.putArchiveEntry(entry);
        try (InputStream in = Files.newInputStream(file)) {
            long left = bytes;
            while (left > 0) {
                byte[] piece = in.readNBytes((int) Math.min(left, BUFFER_BYTES));
                if (piece.length == 0) break;
                tar.write(piece);
                progress.accept(piece.length);
                left -= piece.length;
            }
            if (left > 0 || in.read() >= 0)
                throw new IOException(file + " changed during the upload. Publish the app again.");
        }
        tar.closeArchiveEntry();
    }
}
