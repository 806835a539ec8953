package org.carrel.feature.users;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeProtocol;
import org.jspecify.annotations.Nullable;

/// Treats an account as unused only if all gateways say so. Otherwise, a lecturer could use a student's link a second
/// time, on a gateway that has not yet received the student's password.
record ClusterUnusedAccounts(Views views, Nodes nodes) implements UnusedAccounts {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final NodeCall<StampRequest, StampResponse> CALL = new NodeCall<>(
            "/v1/unused-account",
            NodeCall.GATEWAYS,
            NodeCall.ANY,
            StampRequest.class,
            StampResponse.class,
            (server, _, request) -> new StampResponse(server.api(UnusedAccounts.class)
                    .stampOf(new UserId(request.user()))
                    .orElse(null)));

    @RequiredFields
    record StampRequest(String user) {}

    @RequiredFields
    record StampResponse(@Nullable String stamp) {}

    static void addTo(NodeProtocol protocol) {
        protocol.add(CALL);
        protocol.addClient(
                UnusedAccounts.class,
                "user accounts",
                node -> name -> Optional.ofNullable(
                        node.call(CALL, new StampRequest(name.value()), TIMEOUT).stamp()));
    }

    /// Asks the agents too, because their settings may map the name to a system account.
    /// @throws IOException if a gateway does not respond
    @Override
    public Optional<String> stampOf(UserId name) throws IOException, InterruptedException {
        Nodes.Responses<Optional<String>> responses = nodes.all(
                views.current(), TIMEOUT, node -> node.api(UnusedAccounts.class).stampOf(name));
        View view = views.current();
        for (NodeName node : responses.unreachable())
            if (mayBeGateway(node, view)) throw new IOException(node + " did not respond");
        Set<Optional<String>> stamps = Set.copyOf(responses.answers().values());
        return stamps.size() == 1 ? stamps.iterator().next() : Optional.empty();
    }

    static boolean mayBeGateway(NodeName node, View view) {
        return Optional.ofNullable(view.others().get(node))
                .flatMap(OtherNode::hint)
                .map(hint -> hint.roles().contains(Role.GATEWAY.word()))
                .orElse(true);
    }
}
