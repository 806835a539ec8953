package org.carrel.gateway.routing;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.carrel.auth.identity.Caller;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.route.Origin;
import org.carrel.gateway.context.GatewayContext;
import org.carrel.gateway.context.GatewayMetrics.Refusal;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.ReceivedHead;
import org.carrel.peer.transport.FrontTunnels;
import org.carrel.peer.transport.WebSocketUpgradeResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Routes requests that tunnel a service's own protocol through a WebSocket. If a request is not a WebSocket upgrade,
/// the response only says whether the client has access to the service.
final class TunnelRouter {
    private static final Logger log = LoggerFactory.getLogger(TunnelRouter.class);

    private final GatewayContext parts;

    TunnelRouter(GatewayContext parts) {
        this.parts = parts;
    }

    /// @param front the name of the TCP front
    RoutingDecision route(ClientIdentity client, RawRequest request, String front) throws BadMessageException {
        return switch (client.identifyOrReject(request, Origin.PORTAL)) {
            case Identity.Known known -> routeAuthenticated(client, request, front, known);
            case Identity.Nobody() ->
                refuse(client, request, 401, "a token is required; create a token by running: carrel token");
            case Identity.Refused(int status, String reason) ->
                refuse(client, request, status, reason + "; create a new token by running: carrel token");
        };
    }

    private RoutingDecision routeAuthenticated(
            ClientIdentity client, RawRequest request, String front, Identity.Known known) {
        Optional<String> violation = OriginRules.check(request, known.authMethod(), client.scheme(request));
        if (violation.isPresent()) {
            parts.metrics.countRefusal(Refusal.ORIGIN);
            return refuse(client, request, 403, violation.get());
        }
        if (!AccessPolicy.opensSessions(known.principal()))
            return refuse(client, request, 403, "this token does not have the scope \"use\"");
        return switch (parts.tunnels.find(front, known.principal())) {
            case FrontTunnels.Answer.Absent() ->
                refuse(
                        client,
                        request,
                        404,
                        "the service does not exist, or neither you nor any of your groups has access to it");
            case FrontTunnels.Answer.Open(FrontTunnels.Acceptor entrance) -> enter(client, request, known, entrance);
        };
    }

    private RoutingDecision enter(
            ClientIdentity client, RawRequest request, Identity.Known known, FrontTunnels.Acceptor entrance) {
        ReceivedHead received = client.head(request);
        Optional<String> head = request.isWebSocket()
                ? WebSocketUpgradeResponse.head(
                        received.header("Sec-WebSocket-Key"),
                        received.header("Sec-WebSocket-Version"),
                        Optional.empty())
                : Optional.empty();
        if (head.isEmpty())
            return new RoutingDecision.Reply(text(
                            426,
                            "you have access to this service, but this URL accepts only WebSocket"
                                    + " connections. To connect through a local port, run `carrel tunnel`")
                    .with("Upgrade", "websocket"));
        int port = ((InetSocketAddress) client.channel.remoteAddress()).getPort();
        Caller caller = new Caller(
                new InetSocketAddress(received.remote(), port),
                Optional.of(known.principal()),
                Caller.Protocol.WEBSOCKET,
                known.credentialStatus());
        return new RoutingDecision.Upgrade(
                channel -> {
                    parts.tunnelled.add(channel);
                    entrance.accept(channel, caller);
                },
                head.get());
    }

    private static RoutingDecision refuse(ClientIdentity client, RawRequest request, int status, String reason) {
        log.info(
                "tunnel request refused status={} reason=\"{}\" path={} from={}",
                status,
                reason,
                request.path(),
                client.peer.getHostAddress());
        return new RoutingDecision.Reply(text(status, reason));
    }

    private static Answer.Whole text(int status, String reason) {
        return Answer.text(status, status + ": " + reason + "\n");
    }
}
