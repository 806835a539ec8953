package org.carrel.feature.homes.api;

import java.io.IOException;
import java.util.Optional;
import org.carrel.domain.user.Owner;

/// Is informed when Carrel adds recovered or handed-over files to a home. Such files may exceed the disk quota, and the
/// user's sessions must not be stopped for them.
public interface HomeAdditions {
    HomeAdditions UNWATCHED = (_, addition) -> addition.run();

    /// Runs the addition and returns its result.
    Optional<String> add(Owner user, Addition addition) throws IOException, InterruptedException;

    interface Addition {
        /// @return the name of the new folder in the home, if there is one
        Optional<String> run() throws IOException, InterruptedException;
    }
}
