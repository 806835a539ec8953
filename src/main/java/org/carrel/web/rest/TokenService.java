package org.carrel.web.rest;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenInfo;
import org.carrel.domain.user.ClientKey;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;

/// Creates, lists and revokes bearer tokens.
public interface TokenService {
    /// @param scopes the token's scopes; the caller must have checked that the user has them
    TokenAnswer create(UserId user, Set<Scope> scopes, Duration lifetime);

    /// Registers a token that the user's client generated.
    /// @param digest the token's digest, as computed by `TokenRequest.digestOf`
    /// @return the token's details without the secret, or empty if the token exists or has existed before
    Optional<TokenAnswer> register(UserId user, Set<Scope> scopes, Duration lifetime, String digest);

    /// Registers the token of a publishing client that signs its requests.
    Optional<TokenAnswer> registerSigned(UserId user, String digest, ClientKey key);

    List<TokenInfo> list(UserId user);

    /// @return false if the user has no such token
    boolean revoke(UserId user, String id);
}
