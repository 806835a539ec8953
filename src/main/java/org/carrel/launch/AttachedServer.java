package org.carrel.launch;

import java.io.IOException;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Workspace;

/// The capability of a launcher that attaches sessions to a server that Carrel did not start. The server starts a
/// session's process on demand, so the process can be suspended and replaced.
public interface AttachedServer {
    /// The text that begins a 503 response when an attached app's server is unreachable. The response comes from
    /// the endpoint that `resolveEndpoint` returned.
    String SERVER_UNREACHABLE_PREFIX = "RStudio Server doesn't answer at ";

    /// Returns the endpoint through which Carrel connects to an already running server.
    /// @param server the endpoint in the app's settings
    Endpoint resolveEndpoint(Endpoint server);

    /// Returns the reason why a supported app cannot start now and what to do, or empty if it can start. This
    /// method may block briefly.
    Optional<String> problem(App app);

    /// Returns what became of the workspace of a session whose process has exited, or empty if it had none.
    Optional<Workspace> savedWorkspace(Handle handle) throws IOException;
}
