package org.carrel.auth;

import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Optional;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Visitor;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;

/// By which the portal knows a browser again that has no account. It proves nothing there but which sessions of
/// apps for visitors are this browser's; it holds for 12 h, and is never renewed.
final class VisitorCookie {
    private static final String PURPOSE = "visitor cookie";
    private static final String NETWORK = "network of a visitor";
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Signer signer;
    private final InstantSource clock;

    VisitorCookie(Signer signer, InstantSource clock) {
        this.signer = signer;
        this.clock = clock;
    }

    /// somebody new
    Header begin(RequestHead head) {
        Instant now = clock.instant();
        Visitor visitor = new Visitor(networkOf(head.remote()) + "." + letters(random()));
        SignedIn signedIn =
                new SignedIn(visitor, Secrets.random(), "", now, now, now.plus(PortalCookie.LIFE), Origin.PORTAL, "");
        return AuthCookies.setInFrames(
                head, AuthCookies.VISITOR, signer.sign(PURPOSE, signedIn.text()), PortalCookie.LIFE);
    }

    Optional<SignedIn> read(RequestHead head) {
        return AuthCookies.find(head, AuthCookies.VISITOR)
                .one()
                .flatMap(value -> signer.verify(PURPOSE, value))
                .flatMap(SignedIn::parse)
                .filter(it -> it.user() instanceof Visitor && clock.instant().isBefore(it.expires()));
    }

    /// The same at every node that signs with the same key.
    private String networkOf(InetAddress address) {
        byte[] mac = signer.mac(NETWORK, LoginThrottle.network(address));
        return letters(Arrays.copyOf(mac, 10)).substring(0, 8);
    }

    private static byte[] random() {
        byte[] bytes = new byte[10];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    /// in the letters that fit into names
    private static String letters(byte[] bytes) {
        return SessionId.of(bytes).value();
    }
}
