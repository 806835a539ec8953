package org.carrel.session.agent.steps;

import java.util.stream.Stream;
import org.carrel.domain.user.UserId;

/// Chooses the other users who have a name in a user's sessions (docs/adr/0152).
@FunctionalInterface
public interface NamedUsers {
    /// The relation must be symmetric, because a session that starts also adds its own user to the running
    /// sessions of these users. The result may contain duplicates, and the user.
    Stream<UserId> namedFor(UserId user);
}
