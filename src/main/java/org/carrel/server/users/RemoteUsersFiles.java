package org.carrel.server.users;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.carrel.auth.file.UsersFile;
import org.carrel.auth.registry.RemoteUserNames;
import org.carrel.cluster.FileUsers;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.Nodes.Responses;
import org.carrel.cluster.claim.Gateways;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;

/// Checks whether a new user's name is already in another gateway's users file.
///
/// If a gateway is unreachable, the check uses that gateway's last response. If a gateway has been unreachable since
/// this process started, the check skips it. `UsersFileMismatchAlerts` compares the users files when that gateway
/// responds again.
public final class RemoteUsersFiles implements RemoteUserNames {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    /// The timeout of the second query, which is sent if a gateway has just started. Its first responses are slow.
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(5);

    private final Views views;
    private final Nodes nodes;
    private final InstantSource clock;
    private final Map<NodeName, FileUsers> usersByNode = new TreeMap<>(Comparator.comparing(NodeName::value));
    private Optional<NodeName> unansweredGateway = Optional.empty();
    private Instant lastRefresh = Instant.MIN;

    public RemoteUsersFiles(Views views, Nodes nodes, InstantSource clock) {
        this.views = views;
        this.nodes = nodes;
        this.clock = clock;
    }

    @Override
    public synchronized Availability check(UserId name) throws InterruptedException {
        // Reuse recent responses, because a whole class list may be imported at once.
        if (!clock.instant().isBefore(lastRefresh.plus(UsersFile.POLL_INTERVAL))) refresh();
        return usersByNode.entrySet().stream()
                .filter(each -> each.getValue().users().containsKey(name.value()))
                .findFirst()
                .<Availability>map(each -> new Availability.Taken(each.getKey()))
                .or(() -> unansweredGateway.map(Availability.Unknown::new))
                .orElseGet(Availability.Free::new);
    }

    private void refresh() throws InterruptedException {
        Nodes.Query<FileUsers> query = node -> node.fileUsers("");
        update(nodes.all(views.current(), TIMEOUT, query));
        if (unansweredGateway.filter(nodes.joinWait()::hasJustConnected).isPresent())
            update(nodes.listedIn(views.current(), RETRY_TIMEOUT, query));
        lastRefresh = clock.instant();
    }

    private void update(Responses<FileUsers> responses) {
        View view = views.current();
        usersByNode.putAll(responses.answers());
        usersByNode
                .keySet()
                .removeIf(node -> !responses.answers().containsKey(node)
                        && !responses.unreachable().contains(node));
        Predicate<NodeName> isReachable =
                name -> Optional.ofNullable(view.others().get(name))
                        .filter(Gateways::isReachableGateway)
                        .isPresent();
        unansweredGateway = responses.unreachable().stream()
                .filter(node -> !usersByNode.containsKey(node) && isReachable.test(node))
                .findFirst();
    }
}
