package org.carrel.auth;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.app.AppId;

/// Handles the cookie that holds a portal sign-in inside a frame on another site. The frame obtains this cookie in
/// exchange for a grant, a signed token that is valid for `GRANT_LIFETIME`. The frame's cookie has the same expiry time
/// as the portal cookie from which it was derived.
final class FrameCookie {
    /// A grant is redeemed within a second, but its lifetime must allow for clock skew between gateways.
    static final Duration GRANT_LIFETIME = Duration.ofMinutes(5);

    private static final String COOKIE_PURPOSE = "frame cookie";
    private static final String GRANT_PURPOSE = "frame grant";

    private final Signer signer;
    private final InstantSource clock;

    /// @param app the app whose frame requested the sign-in; the embedding page belongs to one of that app's
    ///     allowed sites
    record Framed(AppId app, SignedIn signedIn) {}

    FrameCookie(Signer signer, InstantSource clock) {
        this.signer = signer;
        this.clock = clock;
    }

    String issueGrant(Framed framed) {
        return sign(GRANT_PURPOSE, framed, clock.instant().plus(GRANT_LIFETIME));
    }

    Optional<Framed> verifyGrant(String grant) {
        return verify(GRANT_PURPOSE, grant);
    }

    Header write(Framed framed, RequestHead head) {
        Instant expires = framed.signedIn().expires();
        return AuthCookies.setInFrames(
                head,
                AuthCookies.FRAME,
                sign(COOKIE_PURPOSE, framed, expires),
                Duration.between(clock.instant(), expires));
    }

    Optional<Framed> read(RequestHead head) {
        return AuthCookies.find(head, AuthCookies.FRAME).one().flatMap(value -> verify(COOKIE_PURPOSE, value));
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
