package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.util.Optional;
import org.carrel.feature.publishing.model.AppVersion;

/// Provides the variables with which a render or a run calls Carrel.
public interface JobEnvironment {
    /// Returns the context with more secrets. Their key works until [#end] is called.
    /// @param parameters the run's parameters as JSON
    BuildContext start(String job, String guid, AppVersion version, Optional<String> parameters, BuildContext context)
            throws IOException, InterruptedException;

    /// Keeps the key of a job that the previous Carrel process started.
    default void resume(String job) {}

    default void end(String job) {}
}
