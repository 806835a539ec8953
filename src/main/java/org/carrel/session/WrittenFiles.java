package org.carrel.session;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.web.api.WrittenFilesInfo;

/// The files that one node's ended sessions wrote to their working copies (docs/adr/0062).
public interface WrittenFiles {
    /// The maximum number of files kept for one session.
    int MAX_FILES = 5000;
    /// The maximum number of bytes kept for one session.
    int MAX_BYTES = 64 << 20;

    int MAX_REPORTS = 50;
    /// The maximum size of a piece. It is small because a response is held in memory, and the smallest nodes have a
    /// heap of 160 MB.
    int PIECE_BYTES = 2 << 20;

    /// @param app as returned by [#keyOf]
    /// @return at most `MAX_REPORTS` reports of sessions that ended before the given time, the most recent first
    List<WrittenFilesInfo.Report> reports(String app, Instant before) throws IOException, InterruptedException;

    /// @return at most `PIECE_BYTES` of a session's ZIP archive; nothing at its end, or if there is no archive
    byte[] piece(String app, SessionId session, long offset) throws IOException, InterruptedException;

    /// A published app is identified by its GUID, so that the next app with its name inherits nothing.
    static String keyOf(AppId app, Optional<String> guid) {
        return guid.map(it -> "@" + it).orElse(app.value());
    }
}
