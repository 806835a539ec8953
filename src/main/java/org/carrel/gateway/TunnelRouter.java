package org.carrel.gateway;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.route.Origin;
import org.carrel.cluster.transport.Tunnels;
import org.carrel.cluster.transport.Upgrade;
import org.carrel.gateway.GatewayMetrics.Refusal;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.ReceivedHead;
import org.carrel.base.http.Answer;
import org.carrel.auth.identity.Caller;
import org.carrel.auth.identity.Identities.Identity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides about requests of programs, or of pages, that speak a service's own protocol in a WebSocket. Whoever asks
/// without one hears whether they might come.
final class TunnelRouter {
    private static final Logger log = LoggerFactory.getLogger(TunnelRouter.class);

    private final GatewayParts parts;

    TunnelRouter(GatewayParts parts) {
        this.parts = parts;
    }

    /// @param front its name
    Decision route(ClientIdentity client, RawRequest request, String front) throws BadMessageException {
        return switch (client.identifySoundly(request, Origin.PORTAL)) {
            case Identity.Known known -> proved(client, request, front, known);
            case Identity.Nobody() ->
                refuse(client, request, 401, "a token is required; create a token by running: carrel token");
            case Identity.Refused(int status, String why) ->
                refuse(client, request, status, why + "; create a new token by running: carrel token");
        };
    }

    private Decision proved(ClientIdentity client, RawRequest request, String front, Identity.Known known) {
        Optional<String> wrong = OriginRules.objection(request, known.proof(), client.scheme(request));
        if (wrong.isPresent()) {
            parts.metrics.refused(Refusal.ORIGIN);
            return refuse(client, request, 403, wrong.get());
        }
        if (!AccessPolicy.opensSessions(known.principal()))
            return refuse(client, request, 403, "this token does not have the scope \"use\"");
        return switch (parts.tunnels.ask(front, known.principal())) {
            case Tunnels.Answer.Absent() ->
                refuse(
                        client,
                        request,
                        404,
                        "the service does not exist, or neither you nor any of your groups has access to it");
            case Tunnels.Answer.Open(Tunnels.Entrance entrance) -> enter(client, request, known, entrance);
        };
    }

    private Decision enter(ClientIdentity client, RawRequest request, Identity.Known known, Tunnels.Entrance entrance) {
        ReceivedHead asked = client.head(request);
        Optional<String> head = request.isWebSocket()
                ? Upgrade.head(
                        asked.header("Sec-WebSocket-Key"), asked.header("Sec-WebSocket-Version"), Optional.empty())
                : Optional.empty();
        if (head.isEmpty())
            return new Decision.Reply(text(
                            426,
                            "you have access to this service, but this URL accepts only WebSocket"
                                    + " connections. To connect through a local port, run `carrel tunnel`")
                    .with("Upgrade", "websocket"));
        int port = ((InetSocketAddress) client.channel.remoteAddress()).getPort();
        Caller caller = new Caller(
                new InetSocketAddress(asked.remote(), port),
                Optional.of(known.principal()),
                Caller.Way.WEBSOCKET,
                known.standing());
        return new Decision.Upgrade(
                channel -> {
                    parts.tunnelled.add(channel);
                    entrance.enter(channel, caller);
                },
                head.get());
    }

    private static Decision refuse(ClientIdentity client, RawRequest request, int status, String why) {
        log.info(
                "tunnel request refused status={} why=\"{}\" path={} from={}",
                status,
                why,
                request.path(),
                client.peer.getHostAddress());
        return new Decision.Reply(text(status, why));
    }

    private static Answer.Whole text(int status, String why) {
        return Answer.text(status, status + ": " + why + "\n");
    }
}
