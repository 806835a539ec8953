package org.carrel.auth;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.carrel.auth.AuthCookies.Found;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.ClientLogins;
import org.carrel.auth.identity.CredentialStatus;
import org.carrel.auth.identity.Identities;
import org.carrel.auth.identity.SignedTokens;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.route.Origin;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;

/// Identifies the sender of a request by a Carrel bearer token, or otherwise by a sign-in cookie. The user is looked up
/// for every request, so a removed user loses access immediately.
///
/// Each check costs one MAC and a few in-memory lookups. Password checks are too slow for an event loop, so
/// `SignInService` handles them.
public final class RequestAuthenticator implements Identities, ClientLogins, SignedTokens {
    private static final Identity NOBODY = new Identity.Nobody();
    /// Publishing clients use the `Key` scheme.
    private static final Pattern SCHEME = Pattern.compile("(?i)^(Bearer|Key) +");

    private final UserDirectory userDirectory;
    private final Accounts accounts;
    private final Tokens tokens;
    private final PortalCookie portal;
    private final OriginCookie origins;
    private final VisitorCookie visitors;
    private final FrameCookie frames;
    private final Revocations revocations;
    private final ProxyClaims proxies;
    private volatile Consumer<UserId> listener = _ -> {};

    RequestAuthenticator(
            UserDirectory userDirectory,
            Accounts accounts,
            Tokens tokens,
            PortalCookie portal,
            OriginCookie origins,
            VisitorCookie visitors,
            FrameCookie frames,
            Revocations revocations,
            ProxyClaims proxies) {
        this.userDirectory = userDirectory;
        this.accounts = accounts;
        this.tokens = tokens;
        this.portal = portal;
        this.origins = origins;
        this.visitors = visitors;
        this.frames = frames;
        this.revocations = revocations;
        this.proxies = proxies;
    }

    /// Sets the one listener that is called whenever a user presents a valid credential. It must not block.
    public void onAuthenticated(Consumer<UserId> listener) {
        this.listener = listener;
    }

    void noteAuthenticated(Owner owner) {
        if (owner instanceof UserId user) listener.accept(user);
    }

    @Override
    public Identity identify(RequestHead head, Origin origin) {
        List<String> authorization = head.headers("Authorization");
        if (!authorization.isEmpty()) {
            // Older clients send the token without a scheme.
            Optional<String> bearer = authorization.stream()
                    .map(it -> SCHEME.matcher(it).replaceFirst("").strip())
                    .filter(it -> it.startsWith(Tokens.PREFIX))
                    .findFirst();
            if (bearer.isPresent())
                return authorization.size() > 1
                        ? new Identity.Refused(400, "the request has more than one Authorization header")
                        : identityOf(bearer.get(), origin);
            // Any other Authorization header is meant for the app, and is ignored here.
        }
        return byCookie(head, origin);
    }

    @Override
    public Set<String> proxyHeaders() {
        return proxies.headers();
    }

    @Override
    public long version() {
        return revocations.version() + tokens.version() + userDirectory.version();
    }

    /// Returns the sign-in and the account of the portal cookie, or empty if the request has no valid portal
    /// cookie.
    Optional<VerifiedSignIn> verifyPortalCookie(RequestHead head) {
        return readPortalCookie(head).flatMap(it -> verify(it, head));
    }

    Optional<VerifiedSignIn> verify(SignedIn signedIn, RequestHead head) {
        return matchesProxyIdentity(signedIn, head) ? verify(signedIn) : Optional.empty();
    }

    /// Returns the content of the portal cookie, even if the sign-in is no longer valid.
    Optional<SignedIn> readPortalCookie(RequestHead head) {
        return AuthCookies.find(head, AuthCookies.PORTAL).one().flatMap(portal::read);
    }

    /// Returns the content of the valid cookie of a session's host, if that cookie may be renewed. A sign-in
    /// through a proxy needs the proxy's headers, because only the proxy knows whether the user still has access.
    Optional<SignedIn> renewableOriginCookie(RequestHead head, Origin origin) {
        boolean hasProxyIdentity = proxies.of(head).isPresent();
        return AuthCookies.find(head, AuthCookies.SESSION)
                .one()
                .flatMap(value -> origins.read(value, origin, head))
                .filter(it -> verify(it, head).isPresent())
                .filter(it -> hasProxyIdentity
                        || ProviderSession.proxyMarkOf(it.login()).isEmpty());
    }

    /// For a sign-in through an authenticating proxy, checks that the proxy still reports the same identity.
    /// Another user may since have signed in to the proxy with this browser.
    ///
    /// A request to a session origin also passes without the proxy's headers, because few proxies authenticate
    /// those host names.
    private boolean matchesProxyIdentity(SignedIn signedIn, RequestHead head) {
        Optional<String> original = ProviderSession.proxyMarkOf(signedIn.login());
        if (original.isEmpty()) return true;
        Optional<String> now = proxies.of(head).map(named -> ProviderSession.mark(named.claims()));
        return now.isPresent() ? now.equals(original) : !signedIn.audience().isOnPortalsHost();
    }

    record VerifiedSignIn(SignedIn signedIn, Account account) {}

    private Identity identityOf(String token, Origin origin) {
        return byToken(token)
                .<Identity>map(login -> !AccessPolicy.opensSessions(login.principal()) && !origin.equals(Origin.PORTAL)
                        ? Identity.Refused.WITHOUT_USE
                        : new Identity.Known(login.principal(), AuthMethod.TOKEN, login.credentialStatus()))
                .orElseGet(() -> new Identity.Refused(401, "the token is unknown, revoked or expired"));
    }

    @Override
    public Optional<Login> byToken(String token) {
        return tokens.find(token)
                .flatMap(holder -> userDirectory.find(holder.user()).map(account -> login(holder, account)));
    }

    private Login login(Tokens.Holder holder, Account account) {
        noteAuthenticated(account.user());
        Principal principal = account.principal(holder.scopes());
        return new Login(principal, tokenStatus(holder.digest(), principal));
    }

    @Override
    public Optional<Principal> refreshed(Principal original) {
        return userDirectory.find(original.user()).map(account -> account.principal(original.scopes()));
    }

    @Override
    public Claim claimOf(String token) {
        Optional<Tokens.SigningClient> signing = tokens.findSigned(token);
        if (signing.isEmpty()) return tokens.isSignedRevoked(token) ? new Claim.Ended() : new Claim.Unknown();
        return userDirectory
                .find(signing.get().user())
                .<Claim>map(account -> new Claim.Confirmed(
                        account.principal(Set.of(Scope.PUBLISH)), signing.get().key()))
                .orElseGet(Claim.Ended::new);
    }

    @Override
    public Optional<Login> byCertificate(UserId named, Instant issued) {
        BooleanSupplier isOwn = () -> accounts.isAccountOf(named, accounts.idAt(named, issued));
        return userDirectory.find(named).filter(_ -> isOwn.getAsBoolean()).map(account -> {
            noteAuthenticated(named);
            Principal principal = account.principal(Set.of(Scope.USE));
            return new Login(
                    principal,
                    CredentialStatus.of(
                            "certificate " + named, "", () -> isOwn.getAsBoolean() && isStillAuthorized(principal)));
        });
    }

    private Identity byCookie(RequestHead head, Origin origin) {
        Found found = AuthCookies.find(head, origin.isOnPortalsHost() ? AuthCookies.PORTAL : AuthCookies.SESSION);
        return switch (found) {
            case Found.None() ->
                byFrameCookie(head, origin)
                        .or(() -> byVisitorCookie(head, origin))
                        .orElse(NOBODY);
            case Found.Several() ->
                new Identity.Refused(
                        400, "the browser sent duplicate sign-in cookies; clear your cookies or restart the browser");
            case Found.One(var value) ->
                (origin.isOnPortalsHost() ? portal.read(value) : origins.read(value, origin, head))
                        .filter(signedIn -> matchesProxyIdentity(signedIn, head))
                        .flatMap(this::known)
                        .or(() -> byFrameCookie(head, origin))
                        .or(() -> byVisitorCookie(head, origin))
                        .orElseGet(() -> identityOfInvalidCookie(value, origin));
        };
    }

    /// A browser keeps an expired portal cookie only for the sign-out, so that cookie counts as missing.
    private Identity identityOfInvalidCookie(String value, Origin origin) {
        return origin.isOnPortalsHost() && portal.hasExpired(value)
                ? NOBODY
                : new Identity.Refused(401, "you have been signed out, or your sign-in has expired");
    }

    private Optional<Identity> known(SignedIn signedIn) {
        return principal(signedIn).map(principal -> {
            noteAuthenticated(principal.user());
            return new Identity.Known(principal, AuthMethod.COOKIE, signInStatus(signedIn, principal));
        });
    }

    /// The frame cookie is valid only for sessions, never for the portal's pages or API. The content host
    /// ignores it too, because a previous user's tab could send it (ADR 144).
    private Optional<Identity> byFrameCookie(RequestHead head, Origin origin) {
        Optional<SignedIn> fromCookie = switch (origin) {
            case Origin.BelowPortal _ -> frames.read(head).map(FrameCookie.Framed::signedIn);
            case Origin.OfSession _ ->
                AuthCookies.find(head, AuthCookies.FRAME).one().flatMap(value -> origins.read(value, origin, head));
            case Origin.OfPortal _, Origin.OfService _, Origin.OfContentHost _ -> Optional.empty();
        };
        return fromCookie
                .filter(signedIn -> matchesProxyIdentity(signedIn, head))
                .flatMap(this::known);
    }

    /// The visitor cookie is valid only for sessions. The portal's pages and API treat a visitor as
    /// unauthenticated.
    private Optional<Identity> byVisitorCookie(RequestHead head, Origin origin) {
        return origin instanceof Origin.BelowPortal ? visitors.read(head).flatMap(this::known) : Optional.empty();
    }

    private Optional<Principal> principal(SignedIn signedIn) {
        if (!(signedIn.user() instanceof Visitor))
            return verify(signedIn).map(it -> it.account().principal());
        return revocations.isRevoked(signedIn.login(), signedIn.issued())
                ? Optional.empty()
                : Optional.of(visitor(signedIn.user()));
    }

    /// Returns the principal of a visitor. It has no scopes, so every action that requires a scope is denied.
    static Principal visitor(Owner user) {
        return new Principal(user, Set.of(), Set.of());
    }

    private CredentialStatus tokenStatus(String digest, Principal principal) {
        return CredentialStatus.of(
                "token " + digest,
                digest,
                () -> tokens.holderOf(digest)
                                .filter(holder -> holder.user().equals(principal.user()))
                                .isPresent()
                        && isStillAuthorized(principal));
    }

    private CredentialStatus signInStatus(SignedIn signedIn, Principal principal) {
        // Two sign-ins can have the same ID, but each has its own seven days.
        return CredentialStatus.of(
                "login " + signedIn.login() + " " + signedIn.authenticatedAt().getEpochSecond(),
                signedIn.text(),
                () -> principal(signedIn).isPresent()
                        && portal.isWithinMaxAge(signedIn)
                        && isStillAuthorized(principal));
    }

    @Override
    public Optional<Identity.Known> revalidate(AuthMethod credential, String claim, Principal original) {
        Optional<CredentialStatus> status = switch (credential) {
            case TOKEN -> Optional.of(tokenStatus(claim, original));
            case COOKIE ->
                SignedIn.parse(claim)
                        .filter(signedIn -> signedIn.user().equals(original.user()))
                        .map(signedIn -> signInStatus(signedIn, original));
            default -> Optional.empty();
        };
        return status.filter(CredentialStatus::isValid).map(valid -> new Identity.Known(original, credential, valid));
    }

    /// Returns whether the user still exists and still has all scopes of the given principal.
    private boolean isStillAuthorized(Principal original) {
        if (original.user() instanceof Visitor) return original.scopes().isEmpty();
        return userDirectory
                .find(original.user())
                .filter(account -> account.principal(original.scopes()).scopes().equals(original.scopes()))
                .isPresent();
    }

    private Optional<VerifiedSignIn> verify(SignedIn signedIn) {
        if (revocations.hasEnded(signedIn)) return Optional.empty();
        return userDirectory
                .find(signedIn.user())
                .filter(account -> account.stamp().equals(signedIn.stamp()))
                .map(account -> new VerifiedSignIn(signedIn, account));
    }

    /// Returns the ID of the request's sign-in, if the request has a valid portal cookie.
    Optional<String> signInId(RequestHead head) {
        return verifyPortalCookie(head).map(it -> it.signedIn().login());
    }

    /// Returns the browser's sign-in if an editor could still use it, even if the portal cookie has expired.
    /// The result must not be used to authenticate a request.
    Optional<SignedIn> lastSignIn(RequestHead head) {
        return AuthCookies.find(head, AuthCookies.PORTAL)
                .one()
                .flatMap(portal::readAsIfRenewed)
                .filter(it -> verify(it).isPresent());
    }

    /// Returns the ID for a sign-in that has just succeeded, and ends the browser's previous sign-in. A user
    /// who returns after the cookie has expired keeps the ID instead, so that no sign-out is stored (ADR 151).
    /// @param mark the mark of the user's `ProviderSession`
    String nextSignInId(Account account, Optional<String> mark, RequestHead head) {
        Optional<SignedIn> last = lastSignIn(head);
        if (last.isPresent()) {
            String id = last.get().login();
            Optional<String> lastMark = ProviderSession.markOf(id).or(() -> ProviderSession.proxyMarkOf(id));
            boolean hasExpired = readPortalCookie(head).isEmpty();
            if (hasExpired && last.get().user().equals(account.user()) && lastMark.equals(mark)) return id;
            revocations.revoke(id);
        }
        return revocations.newSignInId(account.user(), mark);
    }
}
