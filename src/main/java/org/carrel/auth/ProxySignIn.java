package org.carrel.auth;

import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import org.carrel.auth.Enrolments.Enrolled;
import org.carrel.auth.ProxyClaims.AssertedIdentity;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.user.Claims;

/// Signs in users whom a proxy in front of Carrel has authenticated. Their cookie is valid only while the proxy keeps
/// asserting the same identity; see `RequestAuthenticator`.
public final class ProxySignIn {
    private final ProxyClaims proxies;
    private final SignInService signIn;
    private final RequestAuthenticator identities;
    private final PortalCookie portal;
    private final Revocations revocations;

    ProxySignIn(
            ProxyClaims proxies,
            SignInService signIn,
            RequestAuthenticator identities,
            PortalCookie portal,
            Revocations revocations) {
        this.proxies = proxies;
        this.signIn = signIn;
        this.identities = identities;
        this.portal = portal;
        this.revocations = revocations;
    }

    public sealed interface Attempt {
        record Success(Header cookie) implements Attempt {}

        /// @param code the key of the message in the pages' resource bundle
        /// @param reason the message in English
        record Refused(String code, String reason) implements Attempt {}
    }

    /// Returns the label for the sign-in button, or empty if no proxy identifies a user in this request.
    public Optional<String> title(RequestHead head) {
        return proxies.of(head).map(AssertedIdentity::title);
    }

    /// Returns the URL at which the browser also signs out at the proxy.
    public Optional<URI> signOutUrl(RequestHead head) {
        return proxies.of(head).flatMap(AssertedIdentity::signOut);
    }

    /// Returns the name of the header in which a proxy identifies the user of this request.
    public Optional<String> identityHeader(RequestHead head) {
        return proxies.of(head).map(AssertedIdentity::header);
    }

    /// Returns whether the browser signed in through a proxy but this request has no identity from the proxy.
    public boolean isIdentityMissing(RequestHead head) {
        return proxySignInId(head).isPresent() && proxies.of(head).isEmpty();
    }

    /// Returns the sign-in ID from the portal cookie if that sign-in came through a proxy.
    private Optional<String> proxySignInId(RequestHead head) {
        return identities
                .readPortalCookie(head)
                .map(SignedIn::login)
                .filter(login -> ProviderSession.proxyMarkOf(login).isPresent());
    }

    /// Tries to sign in a browser that has no valid sign-in. This method blocks, so call it only on a virtual
    /// thread.
    /// @return empty if no proxy identifies a user in this request
    public Optional<Attempt> attempt(RequestHead head) throws IOException, InterruptedException {
        Optional<String> before = proxySignInId(head);
        // The proxy no longer asserts the previous identity. Revoking that sign-in also ends its access to session
        // origins.
        if (before.isPresent()) revocations.revoke(before.get());
        Optional<Claims> claims = proxies.of(head).map(AssertedIdentity::claims);
        if (claims.isEmpty()) return Optional.empty();
        Optional<String> mark = claims.map(ProviderSession::mark);
        return Optional.of(
                switch (signIn.acceptClaims(claims.get(), Optional.empty(), head)) {
                    case Enrolled.Accepted(var account) ->
                        new Attempt.Success(
                                portal.issue(account, identities.nextSignInId(account, mark, head), head.scheme()));
                    case Enrolled.Refused(var code, var reason) -> new Attempt.Refused(code, reason);
                });
    }
}
