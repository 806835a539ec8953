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
public final class OriginHandover {
    static final Duration VERIFIER_LIFETIME = Duration.ofMinutes(15);
    private static final String PURPOSE = "hand-over";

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
        return redeem(codes, code, session, new Origin.OfSession(session), head);
    }

    /// @param codeHolder the session on whose node the code is stored
    /// @param target the origin to which the request was sent
    public Optional<Header> redeem(
            HandOverCodes codes, String code, SessionId codeHolder, Origin target, RequestHead head)
            throws IOException, InterruptedException {
        if (!Secrets.isWellFormed(code)) return Optional.empty();
        Found verifier = AuthCookies.find(head, AuthCookies.VERIFIER);
        // The code is consumed even if the verifier is missing.
        String challenge = verifier.one().map(Secrets::digest).orElse("");
        return codes.redeem(codeHolder, code, challenge)
                .flatMap(kept -> signer.verify(PURPOSE, kept))
                .flatMap(SignedIn::parse)
                .map(portal -> cookies.write(portal, target, head));
    }
}
