package org.carrel.auth;

import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import org.carrel.auth.Enrolments.Enrolled;
import org.carrel.auth.ProxyClaims.Named;
import org.carrel.domain.user.Claims;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;

/// Signs people in whom a proxy in front of Carrel has signed in. Their cookie holds only while the proxy says
/// the same of them: `SignedIdentities`.
public final class ProxySignIn {
    private final ProxyClaims proxies;
    private final SignIn signIn;
    private final SignedIdentities identities;
    private final PortalCookie portal;
    private final Revocations revocations;

    ProxySignIn(
            ProxyClaims proxies,
            SignIn signIn,
            SignedIdentities identities,
            PortalCookie portal,
            Revocations revocations) {
        this.proxies = proxies;
        this.signIn = signIn;
        this.identities = identities;
        this.portal = portal;
        this.revocations = revocations;
    }

    public sealed interface Attempt {
        record Welcome(Header cookie) implements Attempt {}

        /// @param word for the bundle of the pages
        /// @param why  the same as an English sentence
        record Refused(String word, String why) implements Attempt {}
    }

    /// what a button says by which this browser is signed in; empty when no proxy names somebody
    public Optional<String> title(RequestHead head) {
        return proxies.of(head).map(Named::title);
    }

    /// Where a browser that signs out here ends its sign-in at the proxy, too.
    public Optional<URI> wayOut(RequestHead head) {
        return proxies.of(head).flatMap(Named::signOut);
    }

    /// the header by which a proxy names somebody with this request
    public Optional<String> naming(RequestHead head) {
        return proxies.of(head).map(Named::header);
    }

    /// Whether a proxy has signed this browser in, and names nobody with this request.
    public boolean isUnnamed(RequestHead head) {
        return byProxy(head).isPresent() && proxies.of(head).isEmpty();
    }

    /// @return the sign-in by a proxy that the cookie tells of
    private Optional<String> byProxy(RequestHead head) {
        return identities
                .onPortal(head)
                .map(SignedIn::login)
                .filter(login -> ProviderSession.proxyMarkOf(login).isPresent());
    }

    /// For a browser that nobody is signed in with, as far as can be told. Blocks: virtual threads only.
    /// @return empty when no proxy names somebody
    public Optional<Attempt> attempt(RequestHead head) throws IOException, InterruptedException {
        Optional<String> before = byProxy(head);
        // the proxy says so no more, which ends what is open on sessions' own origins, too
        if (before.isPresent()) revocations.revoke(before.get());
        Optional<Claims> claims = proxies.of(head).map(Named::claims);
        if (claims.isEmpty()) return Optional.empty();
        return Optional.of(
                switch (signIn.vouched(claims.get(), Optional.empty(), head)) {
                    case Enrolled.As(var account) ->
                        new Attempt.Welcome(portal.begin(
                                account,
                                revocations.newSignInId(
                                        account.user(), Optional.of(ProviderSession.mark(claims.get()))),
                                head.scheme()));
                    case Enrolled.Refused(var word, var why) -> new Attempt.Refused(word, why);
                });
    }
}
