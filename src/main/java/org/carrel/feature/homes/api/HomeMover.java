package org.carrel.feature.homes.api;

import java.io.IOException;
import org.carrel.domain.user.Owner;

/// Brings a home to this node without an administrator.
@FunctionalInterface
public interface HomeMover {
    /// Starts the move if that is safe. Call this method repeatedly until the home has arrived.
    /// @return what the move is waiting for
    String bringHere(Owner owner) throws IOException, InterruptedException;
}
