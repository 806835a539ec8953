package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.publishing.model.AppVersion;

/// Renders a built version again, or runs its script, with the packages that the build installed. The process runs as
/// a temporary system user, and continues while Carrel restarts.
public interface Renderer {
    /// Ends a wait by throwing an exception.
    interface StopCheck {
        void run() throws PublishRefusal, InterruptedException;
    }

    /// Returns the reason why this node cannot run the version, if any.
    Optional<String> problem(AppVersion version) throws InterruptedException;

    /// @param version a version whose bundle and packages are stored on this node
    /// @param environment additional variables for the process
    /// @param outputFile receives the output as a `tar.gz` archive
    Handle start(
            SessionId id, AppVersion version, Map<String, String> environment, BuildContext context, Path outputFile)
            throws PublishRefusal, IOException, InterruptedException;

    /// Waits for the process, and copies everything that it has printed to the context's log.
    /// @param stopCheck is called several times a second
    /// @throws PublishRefusal if the process fails or exceeds a limit
    void await(SessionId id, Handle handle, BuildContext context, StopCheck stopCheck)
            throws PublishRefusal, IOException, InterruptedException;

    /// Kills the process and its children, and deletes their files.
    void remove(SessionId id, Optional<Handle> handle) throws IOException;

    /// Like [#remove], for the processes of all other runs on this node.
    void removeAllExcept(Set<SessionId> kept) throws IOException;

    /// Returns the start page of an unpacked output.
    /// @throws PublishRefusal if the output has none
    String startPage(Path output) throws PublishRefusal, IOException;

    /// COMPAT(0.10.0): Corrects a notebook page in which Carrel 0.10.0 or earlier rendered the code that its publisher
    /// hid (ADR 113).
    void removeHiddenCode(AppVersion version, Path output, ReleaseFiles files)
            throws PublishRefusal, IOException, InterruptedException;
}
