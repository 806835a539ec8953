package org.carrel.gateway;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.SessionId;
import org.carrel.session.access.Admission.Hindrance;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.auth.identity.Identities.Identity;

/// The copies of a service that one request was sent to: the next in turn, and another one, twice at most, where a copy
/// could not be reached and nothing was sent to it, or where it broke off a request that does no harm twice.
final class CopyAttempts {
    private static final int TRIES = 3;

    private final Loop loop;
    private final CopyBalancer balancer;
    private final Destination.OfService service;
    private final Identity identity;
    private final Set<SessionId> tried = new HashSet<>();

    /// @param identity of whoever asks
    CopyAttempts(Loop loop, CopyBalancer balancer, Destination.OfService service, Identity identity) {
        this.loop = loop;
        this.balancer = balancer;
        this.service = service;
        this.identity = identity;
    }

    /// @return empty when there is no other copy to try
    Optional<Destination.InSession> next() {
        if (tried.size() >= TRIES) return Optional.empty();
        Optional<SessionId> copy = balancer.next(loop.parts.views.current(), service.app(), tried);
        copy.ifPresent(tried::add);
        return copy.map(id -> new Destination.InSession(id, service.prefix(), service.ownOrigin()));
    }

    Identity identity() {
        return identity;
    }

    /// Nobody who asks for a service has a session of it.
    Hindrance shown(Hindrance why) {
        return switch (why) {
            case Verdict.Absent absent -> identity instanceof Identity.Known ? why : new Hindrance.Unproved(identity);
            case Verdict.NotYet _, Verdict.Booting _, Verdict.Gone _, Verdict.Unreachable _ -> unready();
            case Hindrance.Silent silent -> silent.busy() ? brokeOff("") : unready();
            case Hindrance.BrokeOff(var how) -> brokeOff(" " + how);
            case Hindrance.Unsound(var how) -> brokeOff(" " + how);
            case Hindrance.Unproved _, Hindrance.SigningOut _, Hindrance.Refused _ -> why;
        };
    }

    /// It may have been carried out.
    private static Hindrance brokeOff(String how) {
        return new Hindrance.Refused(
                502,
                "A service replica received this request but failed to respond."
                        + " The request could not be retried on another replica." + how
                        + " Check whether the request took effect before you try again.");
    }

    private static Hindrance unready() {
        return new Hindrance.Refused(503, "No replica of this service is responding right now. Try again in a moment.");
    }
}
