package org.carrel.auth.identity;

import org.carrel.domain.user.ClientKey;
import org.carrel.domain.user.Principal;

/// Tokens that are no secret: their client proves each request by a signature. Never blocks.
public interface SignedTokens {
    /// @param token as its client calls it
    Claim claimOf(String token);

    sealed interface Claim {
        /// @param who asks, if `key` has signed the request
        record Confirmed(Principal who, ClientKey key) implements Claim {}

        /// nobody has said yes yet, or it has expired
        record Unknown() implements Claim {}

        /// revoked, or its user is out
        record Ended() implements Claim {}
    }
}
