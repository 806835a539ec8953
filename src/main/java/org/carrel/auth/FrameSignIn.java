package org.carrel.auth;

import java.io.IOException;
import java.util.Optional;
import org.carrel.auth.FrameCookie.Framed;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.carrel.session.access.HandOverCodes;

/// How a sign-in at the portal comes to count in a frame of another site's page, to which browsers don't send the
/// portal's cookie (docs/adr/0052). It stays one sign-in: whatever ends it at the portal ends it there.
public final class FrameSignIn {
    private final FrameCookie cookie;
    private final SignedIdentities identities;
    private final OriginHandover handOver;

    /// @param app whose frame they signed in at
    public record User(Principal who, AppId app) {}

    FrameSignIn(FrameCookie cookie, SignedIdentities identities, OriginHandover handOver) {
        this.cookie = cookie;
        this.identities = identities;
        this.handOver = handOver;
    }

    /// @return empty without the portal's cookie
    public Optional<String> grant(RequestHead head, AppId app) {
        return identities.provenOnPortal(head).map(it -> cookie.grant(new Framed(app, it.signedIn())));
    }

    /// @return the frame's cookie; empty when the grant is none, too old, or another app's
    public Optional<Header> redeem(RequestHead head, AppId app, String grant) {
        return cookie.granted(grant).filter(it -> it.app().equals(app)).map(it -> cookie.write(it, head));
    }

    /// Nothing on the portal is theirs by this but the way to their sessions of embedded apps.
    public Optional<User> user(RequestHead head) {
        return cookie.read(head)
                .flatMap(framed -> identities
                        .proven(framed.signedIn(), head)
                        .map(it -> new User(it.account().principal(), framed.app())));
    }

    /// As `Auth.promise`, for whom `user` has found.
    public Optional<String> promise(HandOverCodes at, RequestHead head, SessionId session, String challenge)
            throws IOException, InterruptedException {
        Optional<Framed> framed = cookie.read(head);
        return framed.isEmpty()
                ? Optional.empty()
                : handOver.promise(at, framed.get().signedIn(), session, challenge);
    }
}
