package org.carrel.auth;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.route.Origin;
import org.carrel.domain.user.Visitor;

/// The cookie that authenticates a user on the web origin of one session or service. The cookie is valid for 12
/// hours, and only while the user's portal sign-in lasts. Input in an editor renews the cookie (ADR 151).
///
/// A session's cookie is bound to the session ID, which is never reused. The cookie therefore becomes useless when the
/// session ends. The content host has one cookie for all editors, so a new user replaces the previous one.
final class OriginCookie {
    private static final String PURPOSE = "origin cookie";

    private final Signer signer;
    private final InstantSource clock;

    OriginCookie(Signer signer, InstantSource clock) {
        this.signer = signer;
        this.clock = clock;
    }

    Header write(SignedIn portal, Origin target, RequestHead head) {
        Instant now = clock.instant();
        Instant expires = PortalCookie.earlier(
                now.plus(PortalCookie.LIFETIME), portal.authenticatedAt().plus(PortalCookie.MAX_SIGN_IN_AGE));
        SignedIn signedIn = new SignedIn(
                portal.user(),
                portal.login(),
                portal.stamp(),
                portal.authenticatedAt(),
                now,
                expires,
                target,
                originOf(head));
        String signed = signer.sign(PURPOSE, signedIn.text());
        Duration life = Duration.between(now, expires);
        boolean framedUser = AuthCookies.isFrame(head) && !(portal.user() instanceof Visitor);
        return AuthCookies.setInFrames(head, framedUser ? AuthCookies.FRAME : AuthCookies.SESSION, signed, life);
    }

    /// Returns a renewed cookie for the same sign-in if the current cookie has passed half of its lifetime.
    Optional<Header> renew(SignedIn current, RequestHead head) {
        return PortalCookie.isRenewalDue(current, clock.instant())
                ? Optional.of(write(current, current.audience(), head))
                : Optional.empty();
    }

    Optional<SignedIn> read(String value, Origin target, RequestHead head) {
        return signer.verify(PURPOSE, value)
                .flatMap(SignedIn::parse)
                .filter(it -> it.audience().equals(target))
                .filter(it -> it.origin().equals(originOf(head)))
                .filter(it -> clock.instant().isBefore(it.expires()));
    }

    static String originOf(RequestHead head) {
        return head.scheme() + "://" + head.authority();
    }
}
