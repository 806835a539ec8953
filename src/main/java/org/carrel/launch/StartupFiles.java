package org.carrel.launch;

import java.io.IOException;
import org.carrel.domain.session.SessionId;

/// The capability of a launcher that can update the files of `LaunchSpec.files` while the workload runs.
public interface StartupFiles {
    boolean hasFile(SessionId id, String name);

    /// Atomically replaces the content of one of the session's startup files.
    /// @throws IOException if writing fails or the session was launched without that file
    void replaceFile(SessionId id, String name, String text) throws IOException;
}
