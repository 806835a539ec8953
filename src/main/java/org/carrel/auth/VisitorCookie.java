package org.carrel.auth;

import java.net.InetAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Optional;
import org.carrel.base.RandomBytes;
import org.carrel.base.http.ClientNetwork;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Visitor;

/// The cookie by which the portal recognizes the browser of an anonymous visitor. It only identifies the visitor's own
/// sessions, and grants no other access. The cookie is valid for 12 hours and is never renewed.
final class VisitorCookie {
    private static final String PURPOSE = "visitor cookie";
    private static final String NETWORK_PURPOSE = "network of a visitor";

    private final Signer signer;
    private final InstantSource clock;

    VisitorCookie(Signer signer, InstantSource clock) {
        this.signer = signer;
        this.clock = clock;
    }

    /// Creates a new visitor, and returns the header that sets the cookie.
    Header issue(RequestHead head) {
        Instant now = clock.instant();
        Visitor visitor = new Visitor(networkOf(head.remote()) + "." + encode(RandomBytes.next(10)));
        SignedIn signedIn = new SignedIn(
                visitor, Secrets.random(), "", now, now, now.plus(PortalCookie.LIFETIME), Origin.PORTAL, "");
        return AuthCookies.setInFrames(
                head, AuthCookies.VISITOR, signer.sign(PURPOSE, signedIn.text()), PortalCookie.LIFETIME);
    }

    Optional<SignedIn> read(RequestHead head) {
        return AuthCookies.find(head, AuthCookies.VISITOR)
                .one()
                .flatMap(value -> signer.verify(PURPOSE, value))
                .flatMap(SignedIn::parse)
                .filter(it -> it.user() instanceof Visitor && clock.instant().isBefore(it.expires()));
    }

    /// Returns a pseudonym for the address's network. All nodes that share a signing key compute the same value.
    private String networkOf(InetAddress address) {
        byte[] mac = signer.mac(NETWORK_PURPOSE, ClientNetwork.of(address));
        return encode(Arrays.copyOf(mac, 10)).substring(0, 8);
    }

    /// Encodes the bytes with characters that are allowed in names.
    private static String encode(byte[] bytes) {
        return SessionId.of(bytes).value();
    }
}
