package org.carrel.gateway.proxy;

import java.util.Optional;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.http.Answer;
import org.carrel.cluster.SharingAnswer;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.UserId;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayContext;
import org.carrel.gateway.exchange.GatewayClient;
import org.carrel.gateway.exchange.ResponseEncoder;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.ReceivedHead;
import org.carrel.gateway.pages.PageExchange;
import org.carrel.gateway.routing.ReplicaAttempts;
import org.carrel.gateway.routing.RoutingDecision;
import org.carrel.session.access.Admission.ProxyFailure;

/// Forwards requests to sessions. For each request, the proxy obtains a lease, which authorizes the forwarding, and
/// then starts a `ProxyExchange`. If either step fails, the proxy retries the request or shows an error page. Each
/// event loop has its own proxy.
public final class ReverseProxy implements PendingAdmission.Caller {
    /// The query of the toolbar's sign-in link (`bar.js`).
    private static final String SIGNED_IN_QUERY = "carrel-signed-in";

    private final Leases leases;

    public ReverseProxy(Leases leases) {
        this.leases = leases;
    }

    public void forward(GatewayClient client, RawRequest request, RoutingDecision.Proxy target) {
        Optional<HeldLease> held = leases.find(target.lease());
        if (held.isPresent()) forward(client, request, target, held.get());
        else PendingAdmission.start(client, target, leases, this);
    }

    @Override
    public void admitted(GatewayClient client, RoutingDecision.Proxy target, HeldLease held) {
        forward(client, client.request(), target, held);
    }

    private void forward(GatewayClient client, RawRequest request, RoutingDecision.Proxy target, HeldLease held) {
        ProxyRules rules = held.open.rules();
        boolean keepsPrefix = rules.prefix() == ProxyRules.Prefix.KEEP;
        Optional<String> otherHost = otherHost(client, request, target);
        if (!target.destination().ownOrigin() && !rules.allowsJoiningInPathMode() && isParticipant(client, target))
            sendErrorPage(client, request, target, new ProxyFailure.Refused(403, SharingAnswer.NEEDS_OWN_ORIGIN));
        else if (otherHost.isPresent()) ResponseEncoder.reply(client, request, redirectTo(otherHost.get(), request));
        else if (isSignInLink(target, request, rules))
            sendErrorPage(client, request, target, new ProxyFailure.SignedInAgain());
        // A service needs no redirect, because it was started with the path under which it is served.
        else if (keepsPrefix
                && target.destination().prefix().isEmpty()
                && target.replicas().isEmpty())
            ResponseEncoder.reply(client, request, redirectToPrefix(target.destination(), request));
        else if (rules.signOut().isPresent()
                && isSignOut(target, request, rules.signOut().get()))
            sendErrorPage(client, request, target, new ProxyFailure.SigningOut());
        else ProxyExchange.start(client, request, target, held, this);
    }

    /// Keeps editors off the portal's host, and everything else off the content host. Every request to a
    /// session passes this check, whichever link the browser has followed.
    /// @return the host and port that serve the session, or empty if the request has reached the right host
    private static Optional<String> otherHost(GatewayClient client, RawRequest request, RoutingDecision.Proxy target) {
        GatewayContext parts = client.loop().parts;
        Addresses addresses = parts.addresses.get();
        if (addresses.contentHost().isEmpty()) return Optional.empty();
        Optional<String> contentHost = parts.views
                .current()
                .session(target.destination().id())
                .filter(_ -> !isParticipant(client, target))
                .flatMap(session -> addresses.contentAuthority(session, request.authority()));
        if (!target.destination().origin().equals(Origin.CONTENT_HOST)) return contentHost;
        return contentHost.isPresent()
                ? Optional.empty()
                : Optional.of(addresses.contentHost().get().portal() + Addresses.portIn(request.authority()));
    }

    private static Answer.Whole redirectTo(String authority, RawRequest request) {
        String query = request.query().isEmpty() ? "" : "?" + request.query();
        return Answer.redirect(307, "//" + authority + request.path() + query);
    }

    /// This runs after the admission, so a user without access still cannot tell that the session exists.
    private static boolean isParticipant(GatewayClient client, RoutingDecision.Proxy target) {
        Session session = client.loop()
                .parts
                .views
                .current()
                .sessions()
                .get(target.destination().id());
        return session != null
                && session.owner() instanceof UserId owner
                && !owner.equals(target.lease().by().principal().user());
    }

    /// Recognizes the links that a signed-out page opens in a new tab: the toolbar's and the app's own. RStudio
    /// adds a query when it has rejected Carrel's credential, and a new sign-in does not fix that.
    private static boolean isSignInLink(RoutingDecision.Proxy target, RawRequest request, ProxyRules rules) {
        if (target.isShared() || !request.isMethod("GET")) return false;
        if (!request.query().isEmpty()) return request.query().equals(SIGNED_IN_QUERY);
        // Every request comes here, so the cheapest tests are first.
        return rules.signOut().isPresent()
                && request.path().endsWith("sign-in")
                && rules.isSignIn(target.destination().stripPrefix(request.path()));
    }

    private static boolean isSignOut(RoutingDecision.Proxy target, RawRequest request, String path) {
        return request.isMethod("POST")
                && target.destination().stripPrefix(request.path()).equals(path);
    }

    /// Redirects `/path` to `/s/<id>/path`. An app that was started with the base path `/s/<id>` expects this
    /// prefix even when the session has its own host name.
    private static Answer.Whole redirectToPrefix(Destination.InSession place, RawRequest request) {
        String query = request.query().isEmpty() ? "" : "?" + request.query();
        int status = request.isMethod("GET") || request.isMethod("HEAD") ? 302 : 307;
        return Answer.redirect(status, "/s/" + place.id() + request.path() + query);
    }

    @Override
    public void failed(
            GatewayClient client, RoutingDecision.Proxy target, ProxyFailure reason, ProxyExchange.RetryOption remedy) {
        Optional<RoutingDecision.Proxy> next = switch (remedy) {
            case NONE -> Optional.empty();
            case ANOTHER_REPLICA -> target.nextReplica();
            case SAME_SESSION -> target.nextReplica().or(target::retry);
        };
        if (next.isPresent()) forward(client, client.request(), next.get());
        else sendErrorPage(client, client.request(), target, reason);
    }

    private static void sendErrorPage(
            GatewayClient client, RawRequest request, RoutingDecision.Proxy target, ProxyFailure reason) {
        ProxyFailure shown =
                target.replicas().map(it -> it.toServiceError(reason)).orElse(reason);
        Identity identity = target.replicas()
                .map(ReplicaAttempts::identity)
                .orElse(target.lease().by());
        EventLoopContext loop = client.loop();
        ReceivedHead head = ReceivedHead.of(
                request, target.asked().scheme(), target.asked().remote(), client.peer(), loop.nextId());
        PageExchange.start(
                client,
                request,
                new RoutingDecision.Page(
                        head, identity, page -> loop.parts.pages.proxyError(page, target.destination(), shown)));
    }
}
