package org.carrel.auth;

import java.io.IOException;
import java.util.Optional;
import org.carrel.auth.FrameCookie.Framed;
import org.carrel.auth.identity.HandOverCodes;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;

/// Extends a portal sign-in to a frame on another site, where browsers do not send the portal cookie (docs/adr/0052).
/// The frame uses the same sign-in, so ending the sign-in at the portal also ends it in the frame.
public final class FrameSignIn {
    private final FrameCookie cookie;
    private final RequestAuthenticator identities;
    private final OriginHandover handOver;

    /// @param app the app in whose frame the user signed in
    public record User(Principal principal, AppId app) {}

    FrameSignIn(FrameCookie cookie, RequestAuthenticator identities, OriginHandover handOver) {
        this.cookie = cookie;
        this.identities = identities;
        this.handOver = handOver;
    }

    /// Issues a grant for the app's frame, or returns empty if the request has no valid portal cookie.
    public Optional<String> issueGrant(RequestHead head, AppId app) {
        return identities.verifyPortalCookie(head).map(it -> cookie.issueGrant(new Framed(app, it.signedIn())));
    }

    /// Exchanges a grant for the frame's cookie. Returns empty if the grant is invalid, has expired or belongs to
    /// another app.
    public Optional<Header> redeem(RequestHead head, AppId app, String grant) {
        return cookie.verifyGrant(grant).filter(it -> it.app().equals(app)).map(it -> cookie.write(it, head));
    }

    /// Returns the user that the frame cookie identifies. On the portal, this cookie only gives access to the
    /// user's sessions of embedded apps.
    public Optional<User> user(RequestHead head) {
        return cookie.read(head)
                .flatMap(framed -> identities
                        .verify(framed.signedIn(), head)
                        .map(it -> new User(it.account().principal(), framed.app())));
    }

    /// Issues a single-use handover code for the frame's user, like `Auth.issueHandoverCode`. The caller must first
    /// authenticate the request with `user`.
    public Optional<String> issueHandoverCode(
            HandOverCodes codeStore, RequestHead head, SessionId session, String challenge)
            throws IOException, InterruptedException {
        Optional<Framed> framed = cookie.read(head);
        return framed.isEmpty()
                ? Optional.empty()
                : handOver.issueCode(codeStore, framed.get().signedIn(), session, challenge);
    }
}
