package org.carrel.gateway.routing;

import io.netty.channel.Channel;
import java.util.Optional;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.http.Answer;
import org.carrel.domain.app.ContentKey;
import org.carrel.domain.route.ContentPath;
import org.carrel.domain.route.Origin;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.exchange.ResponseEncoder;
import org.carrel.gateway.http1.KnownField;
import org.carrel.gateway.http1.RawRequest;

/// Confines the requests that carry a content key to the Posit Connect API and to the addresses of published
/// content.
final class ContentKeyRouter {
    private static final Answer.Whole KEY_REQUIRED =
            ApiCallErrors.error(401, "this connection accepts only the key in CONNECT_API_KEY");
    private static final Answer.Whole WRONG_PATH =
            ApiCallErrors.error(403, "the key of published content works only below /__api__/ and /content/");
    private static final String NO_GATEWAY =
            "could not reach a gateway that accepts the keys of published content; try again later";

    private ContentKeyRouter() {}

    static boolean appliesTo(ClientIdentity client, RawRequest request) {
        return client.isTunneled || hasKey(request);
    }

    private static boolean hasKey(RawRequest request) {
        return request.fields()
                .singleValue(KnownField.AUTHORIZATION)
                .flatMap(ContentKey::in)
                .isPresent();
    }

    /// @return empty if this node's portal may answer the request
    static Optional<RoutingDecision> intercept(EventLoopContext loop, ClientIdentity client, RawRequest request) {
        if (!hasKey(request)) return reply(KEY_REQUIRED);
        if (!request.path().startsWith("/__api__/")
                && ContentPath.parse(request.path()).isEmpty()) return reply(WRONG_PATH);
        if (!loop.parts.hasGatewayRole.getAsBoolean())
            return client.isPlainFromThisMachine(request) && !client.isTunneled
                    ? Optional.of(new RoutingDecision.Tunnel(channel -> tunnel(loop, channel)))
                    : reply(ApiCallErrors.error(421, "this node is not a gateway; use the address in CONNECT_SERVER"));
        return client.identify(request, Origin.PORTAL) instanceof Identity.Refused(int status, String reason)
                ? reply(ApiCallErrors.error(status, reason))
                : Optional.empty();
    }

    private static Optional<RoutingDecision> reply(Answer.Whole answer) {
        return Optional.of(new RoutingDecision.Reply(answer));
    }

    private static void tunnel(EventLoopContext loop, Channel client) {
        loop.parts.tunnelled.add(client);
        loop.contentTunnel()
                .forward(
                        client,
                        loop.parts.otherGateways,
                        () -> client.writeAndFlush(ResponseEncoder.plainError(loop, client.alloc(), 503, NO_GATEWAY))
                                .addListener(_ -> client.close()));
    }
}
