package org.carrel.auth;

import java.net.URI;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.user.Claims;

/// Reads the user's identity from request headers. An authenticating proxy in front of Carrel adds these headers to
/// each request. The methods never block.
public interface ProxyClaims {
    /// Accepts no identities. Used when no proxy is configured.
    ProxyClaims NONE = new ProxyClaims() {
        @Override
        public Optional<AssertedIdentity> of(RequestHead head) {
            return Optional.empty();
        }

        @Override
        public Set<String> headers() {
            return Set.of();
        }
    };

    /// Returns the asserted identity, or empty if no trusted proxy identifies a user in this request.
    Optional<AssertedIdentity> of(RequestHead head);

    /// Returns the names of the headers in which proxies send identities.
    Set<String> headers();

    /// @param claims the user's claims, with only the groups that are relevant to Carrel
    /// @param title the provider's title, as shown on the sign-in button
    /// @param signOut the URL at which the browser signs out at the proxy
    /// @param header the name of the header that identified the user
    record AssertedIdentity(Claims claims, String title, Optional<URI> signOut, String header) {}
}
