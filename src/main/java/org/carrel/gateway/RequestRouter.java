package org.carrel.gateway;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.cluster.transport.WebDoor;
import org.carrel.gateway.GatewayMetrics.Refusal;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.KnownField;
import org.carrel.gateway.http1.PathRules;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.ReceivedHead;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request.Proof;
import org.carrel.base.http.RequestId;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.Admission.Hindrance;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.auth.identity.Identities.Identity.Known;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides for each request where it goes: to a page, to a session's workload, or away. Does nothing of it. One is
/// there for each event loop.
final class RequestRouter {
    private static final Logger log = LoggerFactory.getLogger(RequestRouter.class);

    private static final String INTERFACE = "/api/";
    private static final String HEALTH = "/health/";
    private static final String UNTRUSTED = "This app is blocked at this address. A user published the app, and here it"
            + " could act in the portal on your behalf. Open the portal by its host"
            + " name, or ask an administrator to mark the app as trusted.";

    private final Loop loop;
    private final GatewayParts parts;
    private final CopyBalancer copies = new CopyBalancer();
    private final TunnelRouter tunnels;

    RequestRouter(Loop loop) {
        this.loop = loop;
        this.parts = loop.parts;
        this.tunnels = new TunnelRouter(parts);
    }

    /// @throws BadMessageException when there is nobody to give it to
    Decision route(ClientIdentity client, RawRequest request) throws BadMessageException {
        if (request.isMethod("TRACE") || request.isMethod("CONNECT"))
            throw new BadMessageException(405, "this HTTP method is not supported");
        Destination destination =
                parts.addresses.get().locate(request.host(), request.authority(), request.path(), request.query());
        if (client.isLocal()) onlyInterface(destination, request);
        else if (!(destination instanceof Destination.Nowhere(int status, var _))
                || (status == 404 && isMistypedSession(client, request))) {
            if (parts.settings.tls().isPresent() && client.scheme(request).equals("http"))
                return new Decision.Reply(Answer.redirect(308, encrypted(client, request)));
            // the same address leads to the next gateway
            if (client.isLeftBehind()) return new Decision.Reply(Answer.redirect(307, target(request)));
        }
        return route(client, request, destination);
    }

    private static void onlyInterface(Destination destination, RawRequest request) throws BadMessageException {
        boolean served = request.path().startsWith(INTERFACE) || request.path().startsWith(HEALTH);
        if (!(destination instanceof Destination.Portal && served))
            throw new BadMessageException(403, "the node's local socket serves only the REST API and /health/");
    }

    private Decision route(ClientIdentity client, RawRequest request, Destination destination)
            throws BadMessageException {
        return switch (destination) {
            case Destination.Portal _
            when request.path().equals(WebDoor.PATH) && parts.webDoor.isPresent() ->
                door(client, request, parts.webDoor.get());
            case Destination.Portal _ -> {
                refuseServiceWorker(request);
                yield page(client, request, Origin.PORTAL, parts.pages::portal);
            }
            case Destination.Beside beside ->
                page(client, request, beside.origin(), asked -> parts.pages.beside(asked, beside));
            case Destination.BesideService beside ->
                page(
                        client,
                        request,
                        new Origin.OfService(beside.app()),
                        asked -> parts.pages.besideService(asked, beside));
            case Destination.InSession in -> session(client, request, in);
            case Destination.OfService service -> service(client, request, service);
            case Destination.AtFront front -> tunnels.route(client, request, front.name());
            case Destination.Elsewhere(int status, String location) ->
                new Decision.Reply(Answer.redirect(status, location));
            case Destination.Nowhere(int status, String why) -> {
                if (status == 421) throw new BadMessageException(status, why);
                if (isMistypedSession(client, request)) yield page(client, request, Origin.PORTAL, parts.pages::portal);
                yield new Decision.Reply(Answer.text(status, status + ": " + why + "\n"));
            }
        };
    }

    /// A person is better served by the portal's page than by a line of text.
    private static boolean isMistypedSession(ClientIdentity client, RawRequest request) {
        return request.isMethod("GET")
                && request.path().startsWith(Addresses.SESSIONS)
                && client.head(request).header("Accept").orElse("").contains("text/html");
    }

    /// The portal has none. One of a session or a service below a path of its host would reach beyond that path, and
    /// outlive what it is for.
    private static void refuseServiceWorker(RawRequest request) throws BadMessageException {
        if (request.fields().times(KnownField.SERVICE_WORKER) > 0)
            throw new BadMessageException(403, "service workers are not allowed on this host");
    }

    /// A node, whom the door asks who it is: nothing a person has counts here.
    private static Decision door(ClientIdentity client, RawRequest request, WebDoor door) throws BadMessageException {
        ReceivedHead asked = client.head(request);
        Optional<String> head = door.answer(
                asked.header("Sec-WebSocket-Key"),
                asked.header("Sec-WebSocket-Version"),
                asked.header("Sec-WebSocket-Protocol"));
        if (!request.isWebSocket() || head.isEmpty())
            throw new BadMessageException(
                    400, "this path accepts only WebSocket connections from other nodes of the cluster");
        return new Decision.Upgrade(door::welcome, head.get());
    }

    private Decision page(ClientIdentity client, RawRequest request, Origin origin, Handler handler)
            throws BadMessageException {
        PathRules.checkOurs(request.path());
        return new Decision.Page(client.head(request, loop.nextId()), client.identifySoundly(request, origin), handler);
    }

    private Decision session(ClientIdentity client, RawRequest request, Destination.InSession place) {
        Identity identity = client.identify(request, place.origin());
        if (!(identity instanceof Known known))
            return instead(client, request, place, identity, new Hindrance.Unproved(identity));
        if (!place.ownOrigin() && !mayShareOrigin(place.id(), known))
            return instead(client, request, place, known, new Hindrance.Refused(403, UNTRUSTED));
        return proxy(client, request, place, known, Optional.empty(), false);
    }

    /// Asked here and not with the app's audience: a portal is in path mode also for who comes by its bare address, and
    /// a session's user may let others in.
    private boolean mayShareOrigin(SessionId id, Known known) {
        Session session = parts.views.current().sessions().get(id);
        return session == null
                || parts.pathMode.allows(session.app(), known.principal().user());
    }

    private Decision service(ClientIdentity client, RawRequest request, Destination.OfService service)
            throws BadMessageException {
        if (!service.ownOrigin()) refuseServiceWorker(request);
        Identity identity = client.identifySoundly(request, service.origin());
        // A service below the portal's host is identified as the portal is, where tokens of any scope are valid.
        if (identity instanceof Known(var who, var _, var _) && !AccessPolicy.opensSessions(who))
            identity = Identity.Refused.WITHOUT_USE;
        CopyAttempts attempts = new CopyAttempts(loop, copies, service, identity);
        Known known = identity instanceof Known somebody ? somebody : Known.ANYBODY;
        return attempts.next()
                .map(copy -> proxy(client, request, copy, known, Optional.of(attempts), service.sandboxed()))
                .orElseGet(() -> new Decision.Reply(
                        Answer.text(503, "503: no replica of this service is ready; try again in a moment\n")
                                .with("Retry-After", "2")));
    }

    private Decision proxy(
            ClientIdentity client,
            RawRequest request,
            Destination.InSession place,
            Known known,
            Optional<CopyAttempts> attempts,
            boolean sandboxed) {
        String scheme = client.scheme(request);
        Optional<String> wrong = OriginRules.objection(request, known.proof(), scheme);
        RequestId id = loop.nextId();
        if (wrong.isPresent()) {
            parts.metrics.refused(Refusal.ORIGIN);
            log.info(
                    "request refused status=403 why=\"{}\" session={} user={} request={} from={}",
                    wrong.get(),
                    place.id(),
                    known.principal().user(),
                    id,
                    client.peer.getHostAddress());
            return instead(client, request, place, known, new Hindrance.Refused(403, wrong.get()));
        }
        boolean ours = known.proof() == Proof.TOKEN || known.proof() == Proof.PASSWORD;
        return new Decision.Proxy(
                new LeaseKey(place.id(), known, request.upgrade().isEmpty() ? Traffic.HTTP : Traffic.WEBSOCKET),
                new Rewriting.Asked(
                        place,
                        scheme,
                        request.authority(),
                        client.remote(request),
                        ours,
                        parts.identities.proxyHeaders(),
                        sandboxed),
                id,
                attempts,
                0);
    }

    private Decision instead(
            ClientIdentity client, RawRequest request, Destination.InSession place, Identity identity, Hindrance why) {
        return new Decision.Page(
                client.head(request, loop.nextId()), identity, asked -> parts.pages.instead(asked, place, why));
    }

    /// The same address where it is encrypted: on the first port, which people are told.
    private String encrypted(ClientIdentity client, RawRequest request) {
        int port = parts.settings.listen().getFirst().getPort();
        if (port == 0) port = ((InetSocketAddress) client.channel.localAddress()).getPort();
        return "https://" + request.host() + (port == 443 ? "" : ":" + port) + target(request);
    }

    private static String target(RawRequest request) {
        return request.query().isEmpty() ? request.path() : request.path() + "?" + request.query();
    }
}
