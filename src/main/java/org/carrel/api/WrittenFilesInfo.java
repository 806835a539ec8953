package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The files that an app's ended sessions wrote to their working copies of the app's directory.
/// @param unreachable the nodes whose reports are missing
/// @param older the value to send in the query parameter `before` to get the next page; absent on the last page
/// @param changedOriginals some of the app's files that have changed since a running session copied them
@JsonInclude(JsonInclude.Include.NON_NULL)
public record WrittenFilesInfo(
        List<Report> items,
        List<String> unreachable,
        @Nullable Instant older,
        List<String> changedOriginals) {
    /// The files that one session wrote.
    /// @param files at most 50 of the files
    /// @param count how many files the session wrote
    /// @param kept how many of the files were saved in an archive
    /// @param url the download path of that archive; absent if no file was saved
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Report(
            String session,
            String owner,
            Instant endedAt,
            List<WrittenFile> files,
            int count,
            int kept,
            @Nullable String url) {
        public Report withoutArchive() {
            return new Report(session, owner, endedAt, files, count, 0, null);
        }

        public Report at(String path) {
            return new Report(session, owner, endedAt, files, count, kept, kept > 0 ? path : null);
        }
    }

    public record WrittenFile(String path, long bytes) {}
}
