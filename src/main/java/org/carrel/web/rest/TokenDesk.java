package org.carrel.web.rest;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.web.api.TokenAnswer;
import org.carrel.web.api.TokenInfo;
import org.carrel.domain.user.ClientKey;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Where bearer tokens are made, listed and revoked.
public interface TokenDesk {
    /// @param scopes already known to be no more than the user may
    TokenAnswer make(UserId user, Set<Scope> scopes, Duration life);

    /// The same for one that a program of the user's has made.
    /// @param digest as of `TokenRequest.digestOf`
    /// @return without the token; empty when there is such a one, or was
    Optional<TokenAnswer> take(UserId user, Set<Scope> scopes, Duration life, String digest);

    /// The same for a publishing client that signs its requests.
    Optional<TokenAnswer> takeSigned(UserId user, String digest, ClientKey key);

    /// @throws PublishRefusal when a token of the scope `publish` would be of no use to them
    void requirePublisher(Principal who) throws PublishRefusal;

    List<TokenInfo> list(UserId user);

    /// @return false when this user has no such token
    boolean revoke(UserId user, String id);
}
