package org.carrel.auth;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.carrel.auth.AuthCookies.Found;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.route.Origin;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.base.http.Request.Proof;
import org.carrel.base.http.RequestHead;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.ClientLogins;
import org.carrel.auth.identity.Identities;
import org.carrel.auth.identity.SignedTokens;
import org.carrel.auth.identity.Standing;

/// Proves who sent a request: a bearer token of ours, else the cookie of the place that was addressed. A MAC and a
/// few map look-ups in memory; users are looked up each time, so that a removed one is out at once.
///
/// Passwords are not checked here, that takes too long for an event loop: see `SignIn`.
public final class SignedIdentities implements Identities, ClientLogins, SignedTokens {
    private static final Identity NOBODY = new Identity.Nobody();
    /// `Key` is the word of those who publish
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

    SignedIdentities(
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

    @Override
    public Identity identify(RequestHead head, Origin origin) {
        List<String> authorization = head.headers("Authorization");
        if (!authorization.isEmpty()) {
            // older clients send it bare
            Optional<String> bearer = authorization.stream()
                    .map(it -> SCHEME.matcher(it).replaceFirst("").strip())
                    .filter(it -> it.startsWith(Tokens.PREFIX))
                    .findFirst();
            if (bearer.isPresent())
                return authorization.size() > 1
                        ? new Identity.Refused(400, "the request has more than one Authorization header")
                        : identityOf(bearer.get(), origin);
            // others than ours are between the browser and the workload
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

    /// @return what the portal's cookie says, and whose it is; empty when there is none that holds
    Optional<Proven> provenOnPortal(RequestHead head) {
        return onPortal(head).flatMap(it -> proven(it, head));
    }

    Optional<Proven> proven(SignedIn signedIn, RequestHead head) {
        return isStillSaid(signedIn, head) ? proven(signedIn) : Optional.empty();
    }

    /// @return what the portal's cookie says, also when it no longer proves anything
    Optional<SignedIn> onPortal(RequestHead head) {
        return AuthCookies.find(head, AuthCookies.PORTAL).one().flatMap(portal::read);
    }

    /// Whoever was let in by a proxy's word is known only while the proxy says the same: the next user of this
    /// browser may have signed in there. On a session's own origin it may say nothing: few proxies sign people in
    /// there.
    private boolean isStillSaid(SignedIn signedIn, RequestHead head) {
        Optional<String> then = ProviderSession.proxyMarkOf(signedIn.login());
        if (then.isEmpty()) return true;
        Optional<String> now = proxies.of(head).map(named -> ProviderSession.mark(named.claims()));
        return now.isPresent() ? now.equals(then) : !signedIn.whose().isOnPortalsHost();
    }

    record Proven(SignedIn signedIn, Account account) {}

    private Identity identityOf(String token, Origin origin) {
        return byToken(token)
                .<Identity>map(login -> !AccessPolicy.opensSessions(login.principal()) && !origin.equals(Origin.PORTAL)
                        ? Identity.Refused.WITHOUT_USE
                        : new Identity.Known(login.principal(), Proof.TOKEN, login.standing()))
                .orElseGet(() -> new Identity.Refused(401, "the token is unknown, revoked or expired"));
    }

    @Override
    public Optional<Login> byToken(String token) {
        return tokens.find(token)
                .flatMap(holder -> userDirectory.find(holder.user()).map(account -> login(holder, account)));
    }

    private Login login(Tokens.Holder holder, Account account) {
        Principal principal = account.principal(holder.scopes());
        return new Login(principal, ofToken(holder.digest(), principal));
    }

    @Override
    public Claim claimOf(String token) {
        Optional<Tokens.Signing> signing = tokens.findSigned(token);
        if (signing.isEmpty()) return tokens.isSignedRevoked(token) ? new Claim.Ended() : new Claim.Unknown();
        return userDirectory
                .find(signing.get().user())
                .<Claim>map(account -> new Claim.Confirmed(
                        account.principal(Set.of(Scope.PUBLISH)), signing.get().key()))
                .orElseGet(Claim.Ended::new);
    }

    @Override
    public Optional<Login> byCertificate(UserId named, Instant issued) {
        BooleanSupplier isOwn = () -> accounts.owns(named, accounts.idAt(named, issued));
        return userDirectory.find(named).filter(_ -> isOwn.getAsBoolean()).map(account -> {
            Principal principal = account.principal(Set.of(Scope.USE));
            return new Login(
                    principal,
                    Standing.of("certificate " + named, "", () -> isOwn.getAsBoolean() && stillMay(principal)));
        });
    }

    private Identity byCookie(RequestHead head, Origin origin) {
        Found found = AuthCookies.find(head, origin.isOnPortalsHost() ? AuthCookies.PORTAL : AuthCookies.SESSION);
        return switch (found) {
            case Found.None() ->
                inFrame(head, origin).or(() -> visitorBelow(head, origin)).orElse(NOBODY);
            case Found.Several() ->
                new Identity.Refused(
                        400, "the browser sent duplicate sign-in cookies; clear your cookies or restart the browser");
            case Found.One(var value) ->
                (origin.isOnPortalsHost() ? portal.read(value) : origins.read(value, origin, head))
                        .filter(signedIn -> isStillSaid(signedIn, head))
                        .flatMap(this::known)
                        .or(() -> inFrame(head, origin))
                        .or(() -> visitorBelow(head, origin))
                        .orElseGet(() ->
                                new Identity.Refused(401, "you have been signed out, or your sign-in has expired"));
        };
    }

    private Optional<Identity> known(SignedIn signedIn) {
        return principal(signedIn)
                .map(principal -> new Identity.Known(principal, Proof.COOKIE, ofLogin(signedIn, principal)));
    }

    /// A frame's cookie counts at sessions alone, never at the portal's pages and its interface.
    private Optional<Identity> inFrame(RequestHead head, Origin origin) {
        Optional<SignedIn> said = switch (origin) {
            case Origin.BelowPortal _ -> frames.read(head).map(FrameCookie.Framed::signedIn);
            case Origin.OfSession _ ->
                AuthCookies.find(head, AuthCookies.FRAME).one().flatMap(value -> origins.read(value, origin, head));
            case Origin.OfPortal _, Origin.OfService _ -> Optional.empty();
        };
        return said.filter(signedIn -> isStillSaid(signedIn, head)).flatMap(this::known);
    }

    /// A visitor is somebody at sessions alone: to the portal's own pages and its interface they are nobody.
    private Optional<Identity> visitorBelow(RequestHead head, Origin origin) {
        return origin instanceof Origin.BelowPortal ? visitors.read(head).flatMap(this::known) : Optional.empty();
    }

    private Optional<Principal> principal(SignedIn signedIn) {
        if (!(signedIn.user() instanceof Visitor))
            return proven(signedIn).map(it -> it.account().principal());
        return revocations.isRevoked(signedIn.login(), signedIn.issued())
                ? Optional.empty()
                : Optional.of(visitor(signedIn.user()));
    }

    /// without a scope: nothing that asks for one is theirs
    static Principal visitor(Owner user) {
        return new Principal(user, Set.of(), Set.of());
    }

    private Standing ofToken(String digest, Principal principal) {
        return Standing.of(
                "token " + digest,
                digest,
                () -> tokens.holderOf(digest)
                                .filter(holder -> holder.user().equals(principal.user()))
                                .isPresent()
                        && stillMay(principal));
    }

    private Standing ofLogin(SignedIn signedIn, Principal principal) {
        return Standing.of(
                "login " + signedIn.login(),
                signedIn.text(),
                () -> principal(signedIn).isPresent() && portal.mayLast(signedIn) && stillMay(principal));
    }

    @Override
    public Optional<Identity.Known> again(Proof proof, String claim, Principal then) {
        Optional<Standing> standing = switch (proof) {
            case TOKEN -> Optional.of(ofToken(claim, then));
            case COOKIE ->
                SignedIn.parse(claim)
                        .filter(signedIn -> signedIn.user().equals(then.user()))
                        .map(signedIn -> ofLogin(signedIn, then));
            default -> Optional.empty();
        };
        return standing.filter(Standing::holds).map(holding -> new Identity.Known(then, proof, holding));
    }

    /// The user is there and may do all that was allowed then.
    private boolean stillMay(Principal then) {
        if (then.user() instanceof Visitor) return then.scopes().isEmpty();
        return userDirectory
                .find(then.user())
                .filter(account -> account.principal(then.scopes()).scopes().equals(then.scopes()))
                .isPresent();
    }

    private Optional<Proven> proven(SignedIn signedIn) {
        if (revocations.isOver(signedIn)) return Optional.empty();
        return userDirectory
                .find(signedIn.user())
                .filter(account -> account.stamp().equals(signedIn.stamp()))
                .map(account -> new Proven(signedIn, account));
    }
}
