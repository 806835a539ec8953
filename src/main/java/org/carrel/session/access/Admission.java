package org.carrel.session.access;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.http.Header;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.text.Message;

/// Authorizes all traffic to a session, including local traffic. The agent that owns the session makes the decision.
public interface Admission {
    /// Decides whether to admit the request. The call may wait for another node, so it must run on a virtual
    /// thread. An admission is valid until its lease is closed or revoked.
    Verdict admit(AccessRequest accessRequest) throws InterruptedException;

    sealed interface Verdict {
        /// The request is admitted.
        /// @param inject the secret headers to set on every request to the app. The browser must never see them
        /// @param greeting present if the session is on this node and its app sends a greeting on each new
        ///     connection
        /// @param validFor how long the injected headers stay valid for new requests
        record Open(
                SessionRoute carrier,
                ProxyRules rules,
                List<Header> inject,
                Lease lease,
                Optional<ServerGreeting> greeting,
                Optional<Duration> validFor)
                implements Verdict {
            public Open {
                inject = List.copyOf(inject);
            }

            public Open(SessionRoute carrier, ProxyRules rules, List<Header> inject, Lease lease) {
                this(carrier, rules, inject, lease, Optional.empty(), Optional.empty());
            }

            /// Admits a request to a session on this node.
            public Open(Endpoint endpoint, ProxyRules rules, List<Header> inject, Lease lease) {
                this(new SessionRoute.Local(endpoint), rules, inject, lease);
            }
        }

        /// The session cannot be used at the moment.
        sealed interface Unavailable extends Verdict, ProxyFailure {}

        /// The session is reserved or starting.
        record NotYet(Session session) implements Unavailable {}

        /// The user's pool machine is booting, and its web server does not respond yet.
        record Booting() implements Unavailable {}

        record Gone(End end) implements Unavailable {}

        /// The session does not exist or is not available to this user. The two cases are deliberately
        /// indistinguishable.
        record Absent() implements Unavailable {}

        /// The session's node is not responding.
        /// @param reason a sentence that explains the failure
        record Unreachable(String reason) implements Unavailable {}
    }

    /// The reason why a request cannot be forwarded to its session: either the request was not admitted, or
    /// proxying failed. `Pages` then responds in place of the app.
    sealed interface ProxyFailure {
        String UNTRUSTED = "This app is blocked at this address. A user published the app, and here it"
                + " could act in the portal on your behalf. Open the portal by its host"
                + " name, or ask an administrator to mark the app as trusted.";

        /// The request has no valid credential. Carrel then begins the handover that signs the user in to the
        /// session's host name.
        record Unauthenticated(Identity identity) implements ProxyFailure {}

        /// The app exists but did not respond in time.
        /// @param busy true if the app accepted the connection. In that case, the app is probably computing and
        ///     has not crashed
        record NotResponding(boolean busy, String detail) implements ProxyFailure {}

        /// The app closed the connection before responding. It may be exiting or being stopped.
        /// @param message a message for users, which must not contain an address
        record ConnectionClosed(Message message) implements ProxyFailure {}

        /// The app sent an invalid response.
        /// @param message a message for users, which must not contain an address
        record InvalidResponse(Message message) implements ProxyFailure {}

        /// The user chose the app's own sign-out function. Forwarding the request would be useless, because
        /// Carrel would immediately sign the user in to the app again.
        record SigningOut() implements ProxyFailure {}

        /// The user has signed in again in a second tab. Loading the app there could disconnect the first tab,
        /// which may have unsaved text.
        record SignedInAgain() implements ProxyFailure {}

        /// The request was refused because it is cross-site, comes from the wrong web origin, or exceeds a
        /// limit.
        record Refused(int status, Message reason) implements ProxyFailure {}
    }
}
