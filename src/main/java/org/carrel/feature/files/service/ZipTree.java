package org.carrel.feature.files.service;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.Digests;
import org.carrel.domain.text.Message;
import org.carrel.feature.files.api.AccountFiles.Skipped;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileFailure.Reason;
import org.carrel.feature.files.api.HomePath;

/// Decides what is unpacked from a ZIP archive. The whole directory is checked before anything is written.
final class ZipTree {
    /// An archive may expand by this factor, but always to the lower size, and never beyond the upper size.
    private static final int MAX_EXPANSION = 100;

    private static final long ALWAYS_ALLOWED_BYTES = 1L << 30;
    private static final long MAX_BYTES = 100L << 30;

    private record Accepted(ZipReader.Entry entry, HomePath path) {
        HomePath folder() {
            return entry.isFolder() ? path : path.parent();
        }
    }

    private final ZipReader zip;
    private final TreeSize size = new TreeSize();
    /// The first two top-level folders. The empty name stands for files outside any folder.
    private final Set<String> tops = new HashSet<>();

    ZipTree(ZipReader zip) throws IOException {
        this.zip = zip;
        survey();
        long limit =
                Math.clamp(Math.min(zip.archiveBytes(), MAX_BYTES) * MAX_EXPANSION, ALWAYS_ALLOWED_BYTES, MAX_BYTES);
        if (size.bytes() > limit)
            throw new FileFailure(
                    Reason.OVER_QUOTA,
                    Message.of(
                            "files.zip-expansion",
                            "the archive would expand to {size} MiB, and its limit is {limit} MiB; use a session instead",
                            size.bytes() >> 20,
                            limit >> 20));
    }

    private void survey() throws IOException {
        SkippedEntries ignored = new SkippedEntries();
        // Many archives have no entries for their folders. Hashes of the paths keep this set small.
        Set<Long> folders = new HashSet<>();
        long unclaimedBytes = zip.archiveBytes();
        zip.rewind();
        for (var next = next(ignored); next.isPresent(); next = next(ignored)) {
            ZipReader.Entry entry = next.get().entry();
            // Entries that share their data could keep the decompressor busy for days.
            unclaimedBytes -= entry.data().compressedSize();
            if (unclaimedBytes < 0) throw ZipReader.damaged();
            if (!entry.isFolder()) size.addFile(entry.size());
            HomePath folder = next.get().folder();
            if (tops.size() < 2) tops.add(folder.value().split("/", 2)[0]);
            for (String path = folder.value();
                    folders.add(hash(path));
                    path = path.substring(0, Math.max(0, path.lastIndexOf('/')))) size.addFolder();
        }
    }

    private static long hash(String path) {
        return ByteBuffer.wrap(Digests.sha256().digest(path.getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }

    TreeSize size() {
        return size;
    }

    /// Returns the folder that contains everything, if there is one. The paths of `entries` are then relative to it.
    /// A hidden folder does not count, because programs load code from folders such as `~/.jupyter`.
    Optional<String> onlyFolder() {
        return tops.stream()
                .filter(it -> tops.size() == 1 && !it.isEmpty() && !it.startsWith("."))
                .findFirst();
    }

    FileEntries entries(SkippedEntries skipped) throws IOException {
        String prefix = onlyFolder().map(it -> it + "/").orElse("");
        TreeSize unpacked = new TreeSize();
        zip.rewind();
        return () -> {
            for (var next = next(skipped); next.isPresent(); next = next(skipped)) {
                ZipReader.Entry entry = next.get().entry();
                String path = next.get().path().value();
                if (!entry.isFolder()) unpacked.addFile(entry.size());
                // A session may have rewritten the archive since the survey.
                if (unpacked.bytes() > size.bytes() || !(path + "/").startsWith(prefix)) throw ZipReader.damaged();
                if (path.length() > prefix.length())
                    return Optional.of(item(entry, new HomePath(path.substring(prefix.length()))));
            }
            return Optional.empty();
        };
    }

    private FileEntries.Item item(ZipReader.Entry entry, HomePath path) throws IOException {
        // The time has no zone, so it can appear to be in the future.
        Instant modified = Collections.min(List.of(entry.modified(), Instant.now()));
        return entry.isFolder()
                ? new FileEntries.Item(
                        new FileEntry(path, FileEntry.Type.FOLDER, 0, modified, true), InputStream.nullInputStream())
                : new FileEntries.Item(
                        new FileEntry(path, FileEntry.Type.FILE, entry.size(), modified, entry.isExecutable()),
                        zip.open(entry));
    }

    private Optional<Accepted> next(SkippedEntries skipped) throws IOException {
        for (var next = zip.next(); next.isPresent(); next = zip.next()) {
            ZipReader.Entry entry = next.get();
            if (ZipNames.isFinderData(entry.name())) continue;
            Optional<HomePath> path = ZipNames.toPath(entry.name()).filter(it -> entry.isFolder() || !it.isRoot());
            if (path.isEmpty()) skipped.add(entry.name(), Skipped.Cause.INVALID_NAME);
            else if (entry.isLink()) skipped.add(entry.name(), Skipped.Cause.LINK);
            else if (!path.get().isRoot()) return Optional.of(new Accepted(entry, path.get()));
        }
        return Optional.empty();
    }
}
