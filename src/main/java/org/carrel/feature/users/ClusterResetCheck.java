package org.carrel.feature.users;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.email.ResetCheck;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.peer.transport.ErrorResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Allows a reset only if all other gateways do. Otherwise, a link would still work on a gateway that has not yet
/// received the new password, the new address or the user's new rights.
record ClusterResetCheck(NodeName local, Views views, Nodes nodes) implements ResetCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(ClusterResetCheck.class);
    private static final NodeCall<Request, Response> CALL = new NodeCall<>(
            "/v1/password-reset",
            NodeCall.GATEWAYS,
            NodeCall.GATEWAYS,
            Request.class,
            Response.class,
            (server, _, request) ->
                    new Response(server.api(ResetCheck.class).allows(new UserId(request.user()), request.stamp())));

    @RequiredFields
    record Request(String user, String stamp) {}

    @RequiredFields
    record Response(boolean allowed) {}

    static void addTo(NodeProtocol protocol) {
        protocol.add(CALL);
        protocol.addClient(ResetCheck.class, "password resets", node -> (user, stamp) -> {
            try {
                return node.call(CALL, new Request(user.value(), stamp), TIMEOUT)
                        .allowed();
            } catch (ErrorResponse refused) {
                // COMPAT(0.10.0): An earlier version accepts no reset links, so the link cannot have been used there.
                if (refused.isUnknownCall()) return true;
                throw refused;
            }
        });
    }

    @Override
    public boolean allows(UserId user, String stamp) throws InterruptedException {
        Nodes.Responses<Boolean> responses = nodes.all(
                views.current(), TIMEOUT, node -> node.api(ResetCheck.class).allows(user, stamp));
        View view = views.current();
        List<NodeName> objecting = Stream.concat(
                        responses.unreachable().stream(), responses.answers().keySet().stream())
                .filter(node -> !node.equals(local) && ClusterUnusedAccounts.mayBeGateway(node, view))
                .filter(node -> !responses.answers().getOrDefault(node, false))
                .toList();
        if (!objecting.isEmpty()) LOG.warn("could not check a reset link user={} gateways={}", user, objecting);
        return objecting.isEmpty();
    }
}
