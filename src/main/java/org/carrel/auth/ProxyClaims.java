package org.carrel.auth;

import java.net.URI;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.user.Claims;
import org.carrel.base.http.RequestHead;

/// What proxies in front of Carrel say of people whom they have signed in: in headers, with each request.
/// Never blocks.
public interface ProxyClaims {
    /// Where no proxy is named.
    ProxyClaims NONE = new ProxyClaims() {
        @Override
        public Optional<Named> of(RequestHead head) {
            return Optional.empty();
        }

        @Override
        public Set<String> headers() {
            return Set.of();
        }
    };

    /// @return empty when nobody says it whose word counts
    Optional<Named> of(RequestHead head);

    /// their names
    Set<String> headers();

    /// @param claims  with those groups alone that count here
    /// @param title   of the provider, as a button says it
    /// @param signOut where a browser goes to be signed out there, too
    /// @param header  by which it says so
    record Named(Claims claims, String title, Optional<URI> signOut, String header) {}
}
