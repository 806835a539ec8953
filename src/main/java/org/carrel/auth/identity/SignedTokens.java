package org.carrel.auth.identity;

import java.util.Optional;
import org.carrel.domain.user.ClientKey;
import org.carrel.domain.user.Principal;

/// Looks up tokens that are not secret, because their clients sign each request. No method blocks.
public interface SignedTokens {
    /// @param token the token as the client sends it
    Claim claimOf(String token);

    /// Returns a token's holder with the groups that the user has now, or empty if the user can no longer sign in.
    default Optional<Principal> refreshed(Principal original) {
        return Optional.of(original);
    }

    sealed interface Claim {
        /// @param who the requesting user, provided that the request is signed with `key`
        record Confirmed(Principal who, ClientKey key) implements Claim {}

        /// The token has not been approved yet, or has expired.
        record Unknown() implements Claim {}

        /// The token was revoked, or its user was disabled or removed.
        record Ended() implements Claim {}
    }
}
