package org.carrel.gateway;

import java.util.Optional;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.route.Destination;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.ReceivedHead;
import org.carrel.base.http.Answer;
import org.carrel.session.access.Admission.Hindrance;
import org.carrel.auth.identity.Identities.Identity;

/// Carries requests to sessions: under a lease that is held already, or else asked for, and then in an exchange. Where
/// one of these fails, another copy of a service is tried, or a page says why. One for each event loop.
final class ReverseProxy implements PendingAdmission.Caller {
    private final Leases leases;

    ReverseProxy(Leases leases) {
        this.leases = leases;
    }

    void carry(Client client, RawRequest request, Decision.Proxy to) {
        Optional<HeldLease> held = leases.find(to.lease());
        if (held.isPresent()) carry(client, request, to, held.get());
        else PendingAdmission.begin(client, to, leases, this);
    }

    @Override
    public void admitted(Client client, Decision.Proxy to, HeldLease held) {
        carry(client, client.request(), to, held);
    }

    private void carry(Client client, RawRequest request, Decision.Proxy to, HeldLease held) {
        ProxyRules rules = held.open.rules();
        boolean keepsPrefix = rules.prefix() == ProxyRules.Prefix.KEEP;
        // a service was started for where it is served
        if (keepsPrefix && to.place().prefix().isEmpty() && to.copies().isEmpty())
            Answers.reply(client, request, toItsPrefix(to.place(), request));
        else if (rules.signOut().isPresent()
                && isSignOut(to, request, rules.signOut().get()))
            instead(client, request, to, new Hindrance.SigningOut());
        else ProxyExchange.begin(client, request, to, held, this);
    }

    private static boolean isSignOut(Decision.Proxy to, RawRequest request, String path) {
        return request.isMethod("POST") && to.place().below(request.path()).equals(path);
    }

    /// A workload that was started with `/s/<id>` as its base lives there on its own origin too.
    private static Answer.Whole toItsPrefix(Destination.InSession place, RawRequest request) {
        String query = request.query().isEmpty() ? "" : "?" + request.query();
        int status = request.isMethod("GET") || request.isMethod("HEAD") ? 302 : 307;
        return Answer.redirect(status, "/s/" + place.id() + request.path() + query);
    }

    @Override
    public void failed(Client client, Decision.Proxy to, Hindrance why, ProxyExchange.Remedy remedy) {
        Optional<Decision.Proxy> next = switch (remedy) {
            case NONE -> Optional.empty();
            case ANOTHER_COPY -> to.another();
            case AGAIN -> to.another().or(to::again);
        };
        if (next.isPresent()) carry(client, client.request(), next.get());
        else instead(client, client.request(), to, why);
    }

    private static void instead(Client client, RawRequest request, Decision.Proxy to, Hindrance why) {
        Hindrance shown = to.copies().map(it -> it.shown(why)).orElse(why);
        Identity identity =
                to.copies().map(CopyAttempts::identity).orElse(to.lease().by());
        Loop loop = client.loop();
        ReceivedHead head =
                ReceivedHead.of(request, to.asked().scheme(), to.asked().remote(), client.peer(), loop.nextId());
        PageExchange.begin(
                client,
                request,
                new Decision.Page(head, identity, page -> loop.parts.pages.instead(page, to.place(), shown)));
    }
}
