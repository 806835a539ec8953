package org.carrel.gateway.routing;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.auth.identity.Identities.Identity.Known;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestId;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayContext;
import org.carrel.gateway.context.GatewayMetrics.Refusal;
import org.carrel.gateway.context.HttpChallenges;
import org.carrel.gateway.exchange.LeaseKey;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.KnownField;
import org.carrel.gateway.http1.PathRules;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.ReceivedHead;
import org.carrel.peer.transport.PeerWebSocketEndpoint;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Document;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether each request is served by a page, proxied to a session, redirected or rejected. The router only
/// returns the decision and does not act on it. Each event loop has its own instance.
public final class RequestRouter {
    private static final Logger log = LoggerFactory.getLogger(RequestRouter.class);

    private static final String API_PREFIX = "/api/";
    private static final String HEALTH_PREFIX = "/health/";
    /// The folder of Carrel's own files among the shared scripts. The other folders are named after digests.
    private static final String SHARED_FILES = "web/";

    private final EventLoopContext loop;
    private final GatewayContext parts;
    private final ReplicaBalancer balancer = new ReplicaBalancer();
    private final TunnelRouter tunnels;

    public RequestRouter(EventLoopContext loop) {
        this.loop = loop;
        this.parts = loop.parts;
        this.tunnels = new TunnelRouter(parts);
    }

    /// @throws BadMessageException if the request has no valid destination
    public RoutingDecision route(ClientIdentity client, RawRequest request) throws BadMessageException {
        if (request.isMethod("TRACE") || request.isMethod("CONNECT"))
            throw new BadMessageException(405, "this HTTP method is not supported");
        if (ContentKeyRouter.appliesTo(client, request)) {
            Optional<RoutingDecision> intercepted = ContentKeyRouter.intercept(loop, client, request);
            if (intercepted.isPresent()) return intercepted.get();
            // CONNECT_SERVER is the address of a node, which the portal's host names and certificate need not cover.
            if (client.isTunneled || client.isPlainFromThisMachine(request))
                return route(client, request, new Destination.Portal());
        }
        Destination destination =
                parts.addresses.get().locate(request.host(), request.authority(), request.path(), request.query());
        if (client.isLocal()) requireApiPath(destination, request);
        else if (!(destination instanceof Destination.Unroutable(int status, var _))
                || (status == 404 && isMistypedSession(client, request))) {
            Optional<String> response = challengeResponse(request);
            if (response.isPresent()) return new RoutingDecision.Reply(Answer.text(200, response.get()));
            if (parts.settings.tls().isPresent() && client.scheme(request).equals("http"))
                return new RoutingDecision.Reply(Answer.redirect(308, httpsUrl(client, request)));
            // Redirect to the same URL, which now reaches the new gateway process.
            if (client.isLeftBehind()) return new RoutingDecision.Reply(Answer.redirect(307, target(request)));
        }
        return route(client, request, destination);
    }

    private Optional<String> challengeResponse(RawRequest request) {
        return request.path().startsWith(HttpChallenges.PATH_PREFIX) && request.isMethod("GET")
                ? parts.challenges.response(request.path().substring(HttpChallenges.PATH_PREFIX.length()))
                : Optional.empty();
    }

    private static void requireApiPath(Destination destination, RawRequest request) throws BadMessageException {
        boolean served = request.path().startsWith(API_PREFIX) || request.path().startsWith(HEALTH_PREFIX);
        if (!(destination instanceof Destination.Portal && served))
            throw new BadMessageException(403, "the node's local socket serves only the REST API and /health/");
    }

    private RoutingDecision route(ClientIdentity client, RawRequest request, Destination destination)
            throws BadMessageException {
        return switch (destination) {
            case Destination.Portal _
            when request.path().equals(PeerWebSocketEndpoint.PATH) && parts.peerEndpoint.isPresent() ->
                upgradeToPeer(client, request, parts.peerEndpoint.get());
            case Destination.Portal _ -> {
                refuseServiceWorker(request);
                yield ApiCallRouter.route(parts, client, request, it -> page(client, request, Origin.PORTAL, it));
            }
            case Destination.SessionResource beside ->
                page(client, request, beside.origin(), asked -> parts.pages.sessionResource(asked, beside));
            case Destination.ServiceResource beside ->
                page(
                        client,
                        request,
                        new Origin.OfService(beside.app()),
                        asked -> parts.pages.serviceResource(asked, beside));
            case Destination.InSession in -> session(client, request, in);
            case Destination.OfService service -> service(client, request, service);
            case Destination.SharedScript(String path) ->
                path.startsWith(SHARED_FILES)
                        ? sharedFile(client, request, path.substring(SHARED_FILES.length()))
                        : new SharedScripts(parts).route(client, request, path);
            case Destination.AtFront front -> tunnels.route(client, request, front.name());
            case Destination.Redirect(int status, String location) ->
                new RoutingDecision.Reply(Answer.redirect(status, location));
            case Destination.Unroutable(int status, String reason) -> {
                if (status == 421) throw new BadMessageException(status, reason);
                if (isMistypedSession(client, request)) yield page(client, request, Origin.PORTAL, parts.pages::portal);
                yield new RoutingDecision.Reply(Answer.text(status, status + ": " + reason + "\n"));
            }
        };
    }

    /// Returns whether a browser requested an invalid session URL. Such a request gets the portal's error page
    /// instead of plain text.
    private static boolean isMistypedSession(ClientIdentity client, RawRequest request) {
        return request.isMethod("GET")
                && request.path().startsWith(Addresses.SESSION_PREFIX)
                && client.head(request).header("Accept").orElse("").contains("text/html");
    }

    /// Rejects requests for service worker scripts on the portal's host. The portal itself has no service worker.
    /// If an app registered a worker on that host, the worker could act outside the app's path and would outlive
    /// the app.
    private static void refuseServiceWorker(RawRequest request) throws BadMessageException {
        if (request.fields().occurrences(KnownField.SERVICE_WORKER) > 0)
            throw new BadMessageException(403, "service workers are not allowed on this host");
    }

    /// Upgrades a request to a peer connection. User credentials are ignored, because the peer server authenticates
    /// the node itself.
    private static RoutingDecision upgradeToPeer(
            ClientIdentity client, RawRequest request, PeerWebSocketEndpoint peerEndpoint) throws BadMessageException {
        ReceivedHead asked = client.head(request);
        Optional<String> head = peerEndpoint.upgradeResponse(
                asked.header("Sec-WebSocket-Key"),
                asked.header("Sec-WebSocket-Version"),
                asked.header("Sec-WebSocket-Protocol"));
        if (!request.isWebSocket() || head.isEmpty())
            throw new BadMessageException(
                    400, "this path accepts only WebSocket connections from other nodes of the cluster");
        return new RoutingDecision.Upgrade(peerEndpoint::accept, head.get());
    }

    private RoutingDecision page(ClientIdentity client, RawRequest request, Origin origin, Handler handler)
            throws BadMessageException {
        PathRules.checkStrict(request.path());
        return new RoutingDecision.Page(
                client.head(request, loop.nextId()), client.identifyOrReject(request, origin), handler);
    }

    /// Serves a file of the toolbar. It needs no grant, because it is public and does not come from a session.
    private RoutingDecision sharedFile(ClientIdentity client, RawRequest request, String path)
            throws BadMessageException {
        if (!request.isMethod("GET") && !request.isMethod("HEAD"))
            throw new BadMessageException(405, "this HTTP method is not supported");
        refuseServiceWorker(request);
        PathRules.checkStrict(request.path());
        return new RoutingDecision.Page(
                client.head(request, loop.nextId()),
                new Identity.Nobody(),
                asked -> parts.pages.sharedFile(asked, path));
    }

    private RoutingDecision session(ClientIdentity client, RawRequest request, Destination.InSession place) {
        Identity identity = client.identify(request, place.origin());
        // The content host serves no documents, because other users wrote their scripts.
        boolean isSession = place.origin().equals(Origin.CONTENT_HOST)
                || parts.views.current().sessions().containsKey(place.id());
        Optional<Document> document = isSession ? Optional.empty() : parts.documents.find(place.id());
        if (document.isPresent())
            return new DocumentRouter(parts.documents, place)
                    .route(
                            client,
                            request,
                            identity,
                            document.get(),
                            failure -> errorPage(client, request, place, identity, failure));
        if (!(identity instanceof Known known))
            return errorPage(client, request, place, identity, new ProxyFailure.Unauthenticated(identity));
        if (!place.ownOrigin() && !mayShareOrigin(place.id(), known))
            return errorPage(
                    client,
                    request,
                    place,
                    known,
                    new ProxyFailure.Refused(403, Message.plain(ProxyFailure.UNTRUSTED)));
        return proxy(client, request, place, known, Optional.empty(), false);
    }

    /// Returns whether the session may be served to this user from the portal's web origin (path mode).
    ///
    /// Restricting who can start the app does not replace this check, for two reasons. Path mode also applies to
    /// any client that connects by IP address. A session's owner can also share the session with other users.
    private boolean mayShareOrigin(SessionId id, Known known) {
        Session session = parts.views.current().sessions().get(id);
        return session == null
                || parts.pathMode.allows(session.app(), known.principal().user());
    }

    private RoutingDecision service(ClientIdentity client, RawRequest request, Destination.OfService service)
            throws BadMessageException {
        if (!service.ownOrigin()) refuseServiceWorker(request);
        Identity identity = client.identifyOrReject(request, service.origin());
        // A service on the portal's host uses the portal's authentication. That authentication accepts tokens of any
        // scope, so check the scope here.
        if (identity instanceof Known(var who, var _, var _) && !AccessPolicy.opensSessions(who))
            identity = Identity.Refused.WITHOUT_USE;
        ReplicaAttempts attempts = new ReplicaAttempts(loop, balancer, service, identity);
        Known known = identity instanceof Known somebody ? somebody : Known.ANYBODY;
        return attempts.next()
                .map(replica -> proxy(client, request, replica, known, Optional.of(attempts), service.sandboxed()))
                .orElseGet(() -> new RoutingDecision.Reply(
                        Answer.text(503, "503: no replica of this service is ready; try again in a moment\n")
                                .with("Retry-After", "2")));
    }

    private RoutingDecision proxy(
            ClientIdentity client,
            RawRequest request,
            Destination.InSession place,
            Known known,
            Optional<ReplicaAttempts> attempts,
            boolean sandboxed) {
        String scheme = client.scheme(request);
        Optional<String> violation = OriginRules.check(request, known.authMethod(), scheme);
        RequestId id = loop.nextId();
        if (violation.isPresent()) {
            parts.metrics.countRefusal(Refusal.ORIGIN);
            log.info(
                    "request refused status=403 reason=\"{}\" session={} user={} request={} from={}",
                    violation.get(),
                    place.id(),
                    known.principal().user(),
                    id,
                    client.peer.getHostAddress());
            return errorPage(
                    client, request, place, known, new ProxyFailure.Refused(403, Message.plain(violation.get())));
        }
        boolean isCarrelCredential =
                known.authMethod() == AuthMethod.TOKEN || known.authMethod() == AuthMethod.PASSWORD;
        return new RoutingDecision.Proxy(
                new LeaseKey(place.id(), known, request.upgrade().isEmpty() ? Traffic.HTTP : Traffic.WEBSOCKET),
                new HeadRewriters.RequestContext(
                        place,
                        scheme,
                        request.authority(),
                        client.remote(request),
                        isCarrelCredential,
                        parts.identities.proxyHeaders(),
                        sandboxed,
                        Optional.empty(),
                        CorsGrant.NONE),
                id,
                attempts,
                0);
    }

    private RoutingDecision errorPage(
            ClientIdentity client,
            RawRequest request,
            Destination.InSession place,
            Identity identity,
            ProxyFailure reason) {
        return new RoutingDecision.Page(
                client.head(request, loop.nextId()), identity, asked -> parts.pages.proxyError(asked, place, reason));
    }

    /// Returns the request's HTTPS URL. The URL uses the first listen port, which is the port advertised to users.
    private String httpsUrl(ClientIdentity client, RawRequest request) {
        int port = parts.settings.listen().getFirst().getPort();
        if (port == 0) port = ((InetSocketAddress) client.channel.localAddress()).getPort();
        return "https://" + request.host() + (port == 443 ? "" : ":" + port) + target(request);
    }

    private static String target(RawRequest request) {
        return request.query().isEmpty() ? request.path() : request.path() + "?" + request.query();
    }
}
