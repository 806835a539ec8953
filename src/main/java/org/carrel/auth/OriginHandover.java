package org.carrel.auth;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.carrel.auth.AuthCookies.Found;
import org.carrel.auth.identity.HandOverCodes;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.SessionId;

/// Extends a browser's portal sign-in to the web origin of a session or service. The design follows PKCE (RFC 7636):
///
/// 1. The origin stores a random verifier in a cookie. It redirects to the portal with a challenge, the verifier's
/// SHA-256 digest.
/// 2. The portal issues a single-use code. The code is valid for 60 seconds and is bound to the user, session and
/// challenge.
/// 3. The origin redeems the code with the verifier and sets its own sign-in cookie.
///
/// An intercepted code is useless without the verifier, which only the browser and the origin see.
///
/// The session's node stores the code (`HandOverCodes`), so each step can go through a different gateway. For a
/// service, the node of one replica stores the code.
///
/// All users of a browser share the content host's web origin. A user therefore gets its cookie only after the
/// browser has removed what the previous user left there (ADR 144).
public final class OriginHandover {
    static final Duration VERIFIER_LIFETIME = Duration.ofMinutes(15);
    private static final String PURPOSE = "hand-over";
    private static final String LAST_USER_PURPOSE = "last user of the content host";
    private static final Duration LAST_USER_LIFETIME = Duration.ofDays(365);

    private final Signer signer;
    private final OriginCookie cookies;

    OriginHandover(Signer signer, OriginCookie cookies) {
        this.signer = signer;
        this.cookies = cookies;
    }

    /// @param challenge the challenge to pass to the portal
    /// @param cookie the verifier cookie to set on the web origin of the session or service, or empty if another
    ///     tab has already received one
    public record StartResult(String challenge, Optional<Header> cookie) {}

    /// @param cookie the origin's sign-in cookie. With a ticket, this header deletes the previous user's cookie
    /// @param ticket present if the browser must first be cleared for this user; see [#lastUserCookie]
    public record Redemption(Header cookie, Optional<String> ticket) {}

    public StartResult start(RequestHead head) {
        Optional<String> present =
                AuthCookies.find(head, AuthCookies.VERIFIER).one().filter(Secrets::isWellFormed);
        if (present.isPresent()) return new StartResult(Secrets.digest(present.get()), Optional.empty());
        String verifier = Secrets.random();
        return new StartResult(
                Secrets.digest(verifier),
                Optional.of(AuthCookies.setInFrames(head, AuthCookies.VERIFIER, verifier, VERIFIER_LIFETIME)));
    }

    /// Issues a code. Returns empty if the challenge is malformed or the session does not exist.
    Optional<String> issueCode(HandOverCodes codes, SignedIn portal, SessionId session, String challenge)
            throws IOException, InterruptedException {
        if (!Secrets.isWellFormed(challenge)) return Optional.empty();
        return codes.issue(session, challenge, signer.sign(PURPOSE, portal.text()));
    }

    /// Redeems a code. The code is consumed even if the attempt fails.
    /// @param head a request to the session's origin
    /// @return the cookie for that origin, or empty if the code does not match the session and the browser
    /// @throws IOException if the session's node does not respond
    public Optional<Header> redeem(HandOverCodes codes, String code, SessionId session, RequestHead head)
            throws IOException, InterruptedException {
        return redeem(codes, code, session, new Origin.OfSession(session), head).map(Redemption::cookie);
    }

    /// @param codeHolder the session on whose node the code is stored
    /// @param target the origin to which the request was sent
    public Optional<Redemption> redeem(
            HandOverCodes codes, String code, SessionId codeHolder, Origin target, RequestHead head)
            throws IOException, InterruptedException {
        if (!Secrets.isWellFormed(code)) return Optional.empty();
        Found verifier = AuthCookies.find(head, AuthCookies.VERIFIER);
        // The code is consumed even if the verifier is missing.
        String challenge = verifier.one().map(Secrets::digest).orElse("");
        return codes.redeem(codeHolder, code, challenge)
                .flatMap(kept -> signer.verify(PURPOSE, kept))
                .flatMap(SignedIn::parse)
                .map(portal -> signIn(portal, target, head));
    }

    private Redemption signIn(SignedIn portal, Origin target, RequestHead head) {
        String user = Secrets.digest(portal.user().value());
        return target.equals(Origin.CONTENT_HOST) && !isLastUser(user, head)
                ? new Redemption(
                        AuthCookies.clear(head.scheme(), AuthCookies.SESSION),
                        Optional.of(signer.sign(LAST_USER_PURPOSE, user)))
                : new Redemption(cookies.write(portal, target, head), Optional.empty());
    }

    /// A missing cookie counts as another user, because a script can make the browser drop cookies.
    private boolean isLastUser(String user, RequestHead head) {
        return AuthCookies.find(head, AuthCookies.LAST_USER)
                .one()
                .flatMap(value -> signer.verify(LAST_USER_PURPOSE, value))
                .filter(user::equals)
                .isPresent();
    }

    /// Returns the cookie that marks the browser as cleared for the ticket's user, or empty if the ticket is
    /// invalid. The cookie signs nobody in.
    public Optional<Header> lastUserCookie(String ticket, RequestHead head) {
        return signer.verify(LAST_USER_PURPOSE, ticket)
                .map(user -> signer.sign(LAST_USER_PURPOSE, user))
                .map(value -> AuthCookies.set(head.scheme(), AuthCookies.LAST_USER, value, LAST_USER_LIFETIME));
    }
}
