package org.carrel.config;

import java.net.URI;
import org.carrel.domain.user.ProviderId;

/// The portal URLs that must be registered with an OpenID Connect provider.
/// @param portal the portal's public scheme, host and port
public record ProviderAddresses(URI portal, ProviderId provider) {
    /// Returns the redirect URI, to which the provider sends the browser after authentication.
    public URI callback() {
        return portal.resolve("/sign-in/" + provider + "/callback");
    }

    /// Returns the URI to which the provider redirects the browser after sign-out.
    public URI signedOut() {
        return portal.resolve("/sign-out");
    }

    /// Returns the back-channel logout URI, at which the provider reports that a user has signed out.
    public URI backChannel() {
        return portal.resolve("/sign-out/" + provider);
    }
}
