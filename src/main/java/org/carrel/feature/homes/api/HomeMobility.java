package org.carrel.feature.homes.api;

import java.util.Optional;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;

/// Reports whether homes follow their users to nodes with room (ADR 160).
public interface HomeMobility {
    /// Returns why no home moves automatically, or empty if homes do. This method does not block.
    Optional<Message> reasonNotToMove();

    /// Returns whether the home could move if its node were full. A group folder or a manual move keeps it in place.
    boolean mayMoveIfFull(Owner owner);
}
