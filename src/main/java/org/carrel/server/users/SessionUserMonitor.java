package org.carrel.server.users;

import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.carrel.base.Loop;
import org.carrel.cluster.FileUsers;
import org.carrel.cluster.Node;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.claim.Gateways;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;
import org.carrel.domain.sharing.Participant;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the gateways about the owners and guests of this node's sessions, if this node cannot tell whether they exist.
/// @param sessions the sessions of this node
public record SessionUserMonitor(
        Views sessions,
        Predicate<UserId> isInDoubt,
        Gateways gateways,
        Nodes nodes,
        RemoteUserStatuses statuses,
        InstantSource time)
        implements Loop.Backlog {
    private static final Logger log = LoggerFactory.getLogger(SessionUserMonitor.class);

    @Override
    public boolean run() throws InterruptedException {
        Set<UserId> users = sessions.current().sessions().values().stream()
                .filter(it -> it.state().isLive())
                .flatMap(SessionUserMonitor::usersOf)
                .filter(isInDoubt)
                .collect(Collectors.toSet());
        statuses.keepOnly(users);
        for (List<UserId> batch : users.stream()
                .gather(Gatherers.windowFixed(GatewayUsers.MAX_NAMES))
                .toList()) check(batch);
        return !users.isEmpty();
    }

    private static Stream<UserId> usersOf(Session session) {
        Stream<UserId> guests = session.sharing().participants().stream().map(Participant::user);
        return session.owner() instanceof UserId owner ? Stream.concat(Stream.of(owner), guests) : guests;
    }

    private void check(List<UserId> users) throws InterruptedException {
        List<String> names = users.stream().map(UserId::value).toList();
        Map<NodeName, GatewayUsers.KnownUsers> responses = new HashMap<>();
        try {
            for (NodeName gateway : gateways.reachable()) responses.put(gateway, ask(gateway, names));
        } catch (IOException failed) {
            log.debug("could not ask a gateway about users", failed);
            return;
        }
        if (!responses.isEmpty()) users.forEach(user -> statuses.update(user, responses, time.instant()));
    }

    private GatewayUsers.KnownUsers ask(NodeName gateway, List<String> names) throws IOException, InterruptedException {
        Node node = nodes.at(gateway);
        try {
            return node.api(GatewayUsers.class).find(names);
        } catch (IOException failed) {
            if (!gateways.isGateway().getAsBoolean()) throw failed;
            // COMPAT(0.10.0): Carrel 0.10.0 lacks the call, but it shows other gateways the names in its users file.
            Set<String> listed = node.fileUsers("").users().keySet();
            if (listed.size() == FileUsers.MAX_USERS || names.stream().anyMatch(listed::contains)) throw failed;
            return new GatewayUsers.KnownUsers(Map.of());
        }
    }
}
