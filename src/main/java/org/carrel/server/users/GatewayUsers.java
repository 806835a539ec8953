package org.carrel.server.users;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.auth.Account;
import org.carrel.auth.UserDirectory;
import org.carrel.base.json.RequiredFields;
import org.carrel.domain.Require;
import org.carrel.domain.user.UserId;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeProtocol;

/// Asks a gateway which of some users can sign in there.
public interface GatewayUsers {
    Duration TIMEOUT = Duration.ofSeconds(3);
    int MAX_NAMES = 500;

    NodeCall<KnownUsersRequest, KnownUsers> CALL = new NodeCall<>(
            "/v1/users/known",
            NodeCall.ANY,
            NodeCall.GATEWAYS,
            KnownUsersRequest.class,
            KnownUsers.class,
            (server, _, request) -> server.api(GatewayUsers.class).find(request.names()));

    @RequiredFields
    record KnownUsersRequest(List<String> names) {
        public KnownUsersRequest {
            Require.require(names.size() <= MAX_NAMES, "a request can name at most " + MAX_NAMES + " users");
        }
    }

    /// @param groups the groups of each user who can sign in, by name
    @RequiredFields
    record KnownUsers(Map<String, Set<String>> groups) {}

    KnownUsers find(List<String> names) throws IOException, InterruptedException;

    static GatewayUsers local(UserDirectory directory) {
        return names -> new KnownUsers(names.stream()
                .distinct()
                .filter(UserId::isWellFormed)
                .flatMap(name -> directory.find(new UserId(name)).stream())
                .collect(Collectors.toMap(it -> it.user().value(), Account::groups)));
    }

    static void addTo(NodeProtocol protocol) {
        protocol.add(CALL);
        protocol.addClient(
                GatewayUsers.class,
                "known users",
                node -> names -> node.call(CALL, new KnownUsersRequest(names), TIMEOUT));
    }
}
