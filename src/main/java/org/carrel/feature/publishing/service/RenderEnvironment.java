package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.util.Optional;
import org.carrel.feature.publishing.model.AppVersion;

/// Provides the variables with which a render or a run calls Carrel.
public interface RenderEnvironment {
    /// Returns the context with more secrets. Their key works until [#end] is called.
    /// @param parameters the run's parameters as JSON
    BuildContext start(
            String renderId, String guid, AppVersion version, Optional<String> parameters, BuildContext context)
            throws IOException, InterruptedException;

    /// Keeps the key of a render that the previous Carrel process started.
    default void resume(String renderId) {}

    default void end(String renderId) {}
}
