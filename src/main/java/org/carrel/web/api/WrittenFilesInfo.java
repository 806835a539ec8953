package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The files that an app's ended sessions wrote to their working copies.
/// @param unreachable the nodes whose reports are missing
/// @param older       the value of `before` for the next page; absent on the last page
@JsonInclude(JsonInclude.Include.NON_NULL)
public record WrittenFilesInfo(
        List<Report> items,
        List<String> unreachable,
        @Nullable Instant older) {
    /// @param files at most 50 of the files
    /// @param count how many files the session wrote
    /// @param kept  how many of them are in the archive
    /// @param url   the path of the archive; absent if no file was kept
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
