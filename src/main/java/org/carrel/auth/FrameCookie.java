package org.carrel.auth;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;

/// A sign-in at the portal, as a frame in another site's page keeps it, and the grant by which it gets there. The
/// cookie holds as long as the portal's would without being renewed, a grant for `GRANT_LIFE`.
final class FrameCookie {
    /// it is used within a second, but perhaps at a gateway whose clock differs
    static final Duration GRANT_LIFE = Duration.ofMinutes(5);

    private static final String COOKIE = "frame cookie";
    private static final String GRANT = "frame grant";

    private final Signer signer;
    private final InstantSource clock;

    /// @param app whose frame asked: the page around it is of one of that app's sites
    record Framed(AppId app, SignedIn signedIn) {}

    FrameCookie(Signer signer, InstantSource clock) {
        this.signer = signer;
        this.clock = clock;
    }

    String grant(Framed framed) {
        return sign(GRANT, framed, clock.instant().plus(GRANT_LIFE));
    }

    Optional<Framed> granted(String grant) {
        return verify(GRANT, grant);
    }

    Header write(Framed framed, RequestHead head) {
        Instant expires = framed.signedIn().expires();
        return AuthCookies.setInFrames(
                head, AuthCookies.FRAME, sign(COOKIE, framed, expires), Duration.between(clock.instant(), expires));
    }

    Optional<Framed> read(RequestHead head) {
        return AuthCookies.find(head, AuthCookies.FRAME).one().flatMap(value -> verify(COOKIE, value));
    }

    private String sign(String purpose, Framed framed, Instant expires) {
        return signer.sign(
                purpose,
                expires.getEpochSecond() + " " + framed.app() + " "
                        + framed.signedIn().text());
    }

    private Optional<Framed> verify(String purpose, String signed) {
        return signer.verify(purpose, signed)
                .map(text -> text.split(" ", 3))
                .filter(parts -> clock.instant().getEpochSecond() < Long.parseLong(parts[0]))
                .flatMap(parts -> SignedIn.parse(parts[2]).map(signedIn -> new Framed(new AppId(parts[1]), signedIn)));
    }
}
