package org.carrel.feature.publishing.service;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.carrel.base.archive.ArchiveRefusal;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.base.archive.TarArchive;
import org.carrel.cluster.content.SharedContent;
import org.carrel.domain.text.Message;

/// Reads the archive of a published app, and explains to the publisher why an archive is refused.
final class BundleArchive {
    static final String MANIFEST = "manifest.json";

    /// The manifest can be large, because it contains the DESCRIPTION file of every package.
    private static final int MAX_MANIFEST_BYTES = 8 << 20;

    /// @param bytes the total size of all files
    /// @param manifest the top-level manifest, if there is one
    record Content(long bytes, Optional<byte[]> manifest) {}

    private BundleArchive() {}

    /// Returns an archive that contains one file. The same file always gives the same bytes.
    static byte[] ofFile(String name, byte[] content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(new GZIPOutputStream(bytes))) {
            TarArchiveEntry entry = new TarArchiveEntry(name);
            entry.setSize(content.length);
            entry.setModTime(0);
            tar.putArchiveEntry(entry);
            tar.write(content);
            tar.closeArchiveEntry();
        }
        return bytes.toByteArray();
    }

    /// Validates the whole archive without extracting it.
    static Content check(Path archive, long maxBytes) throws PublishRefusal {
        List<byte[]> manifests = new ArrayList<>();
        long bytes;
        try {
            bytes = TarArchive.read(archive, maxBytes, (path, entry, content) -> {
                if (!path.equals(MANIFEST) || entry.isDirectory()) return;
                manifests.clear();
                manifests.add(content.readNBytes(MAX_MANIFEST_BYTES + 1));
            });
        } catch (ArchiveRefusal refused) {
            throw explain(refused);
        } catch (IOException | IllegalArgumentException damaged) {
            throw PublishRefusal.badRequest(Message.of(
                    "publish.damaged-bundle", "the uploaded bundle is not a complete tar.gz archive; publish again"));
        }
        if (manifests.stream().anyMatch(manifest -> manifest.length > MAX_MANIFEST_BYTES))
            throw new PublishRefusal(413, MANIFEST + " is larger than the limit of 8 MiB");
        return new Content(bytes, manifests.stream().findFirst());
    }

    static <T> ArchiveStore.Stored<T> store(
            SharedContent archives, InputStream from, long maxBytes, ArchiveStore.Check<T, PublishRefusal> check)
            throws IOException, PublishRefusal {
        try {
            return archives.put(from, maxBytes, check);
        } catch (ArchiveRefusal refused) {
            throw explain(refused);
        }
    }

    /// @param into an empty directory that no other user can write
    static void unpack(Path archive, Path into, long maxBytes) throws IOException, PublishRefusal {
        try {
            TarArchive.unpack(archive, into, maxBytes);
        } catch (ArchiveRefusal refused) {
            throw explain(refused);
        }
    }

    private static PublishRefusal explain(ArchiveRefusal refused) {
        String message = String.valueOf(refused.getMessage());
        return switch (refused.reason()) {
            case INVALID_ENTRY -> PublishRefusal.badRequest(message);
            case TOO_MANY_ENTRIES -> new PublishRefusal(413, message);
            case TOO_LARGE ->
                new PublishRefusal(
                        413,
                        "the app's " + message + "; remove the files that the app does not need, or"
                                + " ask an administrator to raise publishing.size");
            case DISK_FULL ->
                new PublishRefusal(
                        507,
                        Message.of(
                                "publish.no-disk-space",
                                "the server does not have enough disk space for the app's files; contact an"
                                        + " administrator"));
        };
    }
}
