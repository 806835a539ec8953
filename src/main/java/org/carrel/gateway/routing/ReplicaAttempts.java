package org.carrel.gateway.routing;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Admission.Verdict;

/// Tracks the service replicas that were tried for one request. The gateway retries the request on up to two other
/// replicas in these cases:
///
/// - The request could not be sent.
/// - The request is idempotent, and the replica disconnected.
public final class ReplicaAttempts {
    private static final int MAX_ATTEMPTS = 3;

    private final EventLoopContext loop;
    private final ReplicaBalancer balancer;
    private final Destination.OfService service;
    private final Identity identity;
    private final Set<SessionId> tried = new HashSet<>();

    /// @param identity the identity of the requester
    ReplicaAttempts(EventLoopContext loop, ReplicaBalancer balancer, Destination.OfService service, Identity identity) {
        this.loop = loop;
        this.balancer = balancer;
        this.service = service;
        this.identity = identity;
    }

    /// @return empty if there is no other replica to try
    Optional<Destination.InSession> next() {
        if (tried.size() >= MAX_ATTEMPTS) return Optional.empty();
        Optional<SessionId> replica = balancer.next(loop.parts.views.current(), service.app(), tried);
        replica.ifPresent(tried::add);
        return replica.map(id -> new Destination.InSession(id, service.prefix(), service.ownOrigin()));
    }

    public Identity identity() {
        return identity;
    }

    /// Converts a replica's failure into the error that the user sees. The user of a service has no session, so
    /// errors that refer to a session are replaced.
    public ProxyFailure toServiceError(ProxyFailure reason) {
        return switch (reason) {
            case Verdict.Absent absent ->
                identity instanceof Identity.Known ? reason : new ProxyFailure.Unauthenticated(identity);
            case Verdict.NotYet _, Verdict.Booting _, Verdict.Gone _, Verdict.Unreachable _ -> unavailableError();
            case ProxyFailure.NotResponding unresponsive ->
                unresponsive.busy() ? interruptedError("") : unavailableError();
            case ProxyFailure.ConnectionClosed(var detail) -> interruptedError(" " + detail);
            case ProxyFailure.InvalidResponse(var detail) -> interruptedError(" " + detail);
            case ProxyFailure.Unauthenticated _,
                    ProxyFailure.SigningOut _,
                    ProxyFailure.SignedInAgain _,
                    ProxyFailure.Refused _ -> reason;
        };
    }

    /// Creates the error for a request that may already have taken effect.
    private static ProxyFailure interruptedError(String detail) {
        return new ProxyFailure.Refused(
                502,
                Message.plain("A service replica received this request but failed to respond."
                        + " The request could not be retried on another replica." + detail
                        + " Check whether the request took effect before you try again."));
    }

    private static ProxyFailure unavailableError() {
        return new ProxyFailure.Refused(
                503, Message.plain("No replica of this service is responding right now. Try again in a moment."));
    }
}
