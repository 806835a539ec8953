package org.carrel.auth;

import java.util.List;
import java.util.Optional;
import org.carrel.domain.user.Claims;

/// Lets an administrator test an identity provider's configuration without running Carrel or signing in. The methods
/// block, so call them only on virtual threads.
public interface ProviderCheck {
    /// Returns the problems that prevent sign-in with this provider, or an empty list if there are none. Each
    /// message says what to do.
    List<String> findProblems() throws InterruptedException;

    /// Looks up a user at the provider.
    /// @param name the name as the user would type it
    UserLookup lookUpUser(String name) throws InterruptedException;

    sealed interface UserLookup {
        /// @param blockedReason the reason why the user cannot sign in despite being found, if any
        record Found(Claims claims, Optional<String> blockedReason) implements UserLookup {}

        record NotFound() implements UserLookup {}

        /// @param reason a message that explains why the lookup is not possible
        record Unavailable(String reason) implements UserLookup {}
    }
}
