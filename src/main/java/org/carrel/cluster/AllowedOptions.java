package org.carrel.cluster;

import java.io.IOException;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.OptionSet;
import org.carrel.domain.user.UserId;

/// Asks a node which options its engine allows a user. Every node with an engine offers this through `Node.api`.
public interface AllowedOptions {
    /// Returns the candidates that are part of at least one allowed combination. The defaults of the result are the
    /// first allowed combination. If the engine allows nothing, or if the answer is unknown, all candidates are
    /// returned.
    OptionSet narrow(UserId user, AppId app, OptionSet candidates) throws IOException, InterruptedException;
}
