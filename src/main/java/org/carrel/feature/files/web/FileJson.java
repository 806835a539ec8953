package org.carrel.feature.files.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.service.FileManager;
import org.jspecify.annotations.Nullable;

/// The JSON responses of [FileResources]. Sizes are in bytes.
final class FileJson {
    private FileJson() {}

    /// @param type `file`, `folder`, `link` or `other`
    record FileInfo(String name, String type, long size, Instant modified) {
        static FileInfo of(FileEntry entry) {
            return new FileInfo(entry.path().name(), typeOf(entry), entry.bytes(), entry.modified());
        }
    }

    /// @param next the value of `after` for the next page; null on the last page
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record FolderPage(List<FileInfo> items, @Nullable String next, boolean versionsPaused) {}

    /// @param limitBytes null if the user has no quota
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record FileUsage(long usedBytes, @Nullable Long limitBytes) {}

    /// @param silent the nodes that did not respond, which may have further versions
    record FileVersions(List<FileVersion> items, List<String> silent, boolean versionsPaused) {
        static FileVersions of(AccountFiles.Versions versions, boolean versionsPaused) {
            return new FileVersions(
                    versions.items().stream().map(FileVersion::of).toList(), versions.silent(), versionsPaused);
        }
    }

    /// A file or folder in a snapshot.
    record FileVersion(String version, Instant savedAt, String type, long size, Instant modified) {
        static FileVersion of(AccountFiles.Version version) {
            return new FileVersion(
                    version.source().id(),
                    version.at(),
                    typeOf(version.entry()),
                    version.entry().bytes(),
                    version.entry().modified());
        }
    }

    record MemberFolder(String name, boolean writable) {}

    /// @param complete false if some folders were not searched
    record DeletedFiles(List<DeletedFile> items, boolean complete, List<String> silent, boolean versionsPaused) {
        static DeletedFiles of(FileManager.Deleted deleted, boolean versionsPaused) {
            return new DeletedFiles(
                    deleted.items().stream().map(DeletedFile::of).toList(),
                    deleted.isComplete(),
                    deleted.silent(),
                    versionsPaused);
        }
    }

    /// @param version the newest version that has the file, and `savedAt` is its time
    record DeletedFile(String path, String type, long size, Instant modified, String version, Instant savedAt) {
        static DeletedFile of(AccountFiles.Version version) {
            FileEntry entry = version.entry();
            return new DeletedFile(
                    entry.path().value(),
                    typeOf(entry),
                    entry.bytes(),
                    entry.modified(),
                    version.source().id(),
                    version.at());
        }
    }

    /// @param skipped the first few of the `skippedCount` entries that were left out
    record CreatedFiles(String path, long files, long skippedCount, List<SkippedFile> skipped) {
        static CreatedFiles of(FileManager.Created created) {
            return new CreatedFiles(
                    created.path().value(),
                    created.files(),
                    created.skippedCount(),
                    created.skipped().stream()
                            .map(it -> new SkippedFile(it.name(), code(it.cause())))
                            .toList());
        }
    }

    /// @param reason `link`, `unreadable`, `invalid-name` or `duplicate`
    record SkippedFile(String name, String reason) {}

    static String code(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String typeOf(FileEntry entry) {
        return switch (entry.type()) {
            case FILE -> "file";
            case FOLDER -> "folder";
            case LINK -> "link";
            case OTHER, UNREADABLE -> "other";
        };
    }
}
