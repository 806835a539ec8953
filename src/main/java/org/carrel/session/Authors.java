package org.carrel.session;

import org.carrel.domain.user.Author;
import org.carrel.domain.user.UserId;

/// Finds the default author of the Git commits in a user's new session.
@FunctionalInterface
public interface Authors {
    Authors NONE = _ -> Author.UNKNOWN;

    /// May block for a few seconds. If the lookup fails, the author is unknown.
    Author of(UserId user) throws InterruptedException;
}
