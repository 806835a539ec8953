package org.carrel.cluster;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.api.WrittenFilesInfo;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;

/// Provides the files that sessions wrote to their working copies of the app directory (docs/adr/0062). It covers the
/// ended sessions of one node.
public interface WrittenFiles {
    int MAX_REPORTS = 50;
    /// The maximum number of bytes that one call to `piece` returns. The limit is small because each response is
    /// held in memory, and the smallest nodes have a heap of 160 MB.
    int PIECE_BYTES = 2 << 20;

    /// @param app as returned by [#keyOf]
    /// @return at most `MAX_REPORTS` reports of sessions that ended before the given time, the most recent first
    List<WrittenFilesInfo.Report> reports(String app, Instant before) throws IOException, InterruptedException;

    /// Reads part of the ZIP archive that contains a session's written files.
    /// @return at most `PIECE_BYTES` bytes. The array is empty if the offset is at the end of the archive, or if
    ///     there is no archive
    byte[] piece(String app, SessionId session, long offset) throws IOException, InterruptedException;

    /// Returns the key under which an app's written files are stored. A published app's key uses the GUID, so that
    /// a later app with the same name does not inherit the files.
    static String keyOf(AppId app, Optional<String> guid) {
        return guid.map(it -> "@" + it).orElse(app.value());
    }
}
