package org.carrel.server;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.carrel.auth.file.UsersFile;
import org.carrel.auth.registry.NamesElsewhere;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;
import org.carrel.auth.identity.FileUsers;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.Nodes.Heard;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.cluster.trust.Role;

/// Asks the other gateways whom their users files name, when somebody new is to come. What one has told counts on while
/// it is away. One that has been out of reach since this program began holds up nobody: `DifferingUsers` compares its
/// file when it is back.
final class OtherUsersFiles implements NamesElsewhere {
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private final Views views;
    private final Nodes nodes;
    private final InstantSource clock;
    private final Map<NodeName, FileUsers> told = new TreeMap<>(Comparator.comparing(NodeName::value));
    private Optional<NodeName> untold = Optional.empty();
    private Instant asked = Instant.MIN;

    OtherUsersFiles(Views views, Nodes nodes, InstantSource clock) {
        this.views = views;
        this.nodes = nodes;
        this.clock = clock;
    }

    @Override
    public synchronized Standing of(UserId name) throws InterruptedException {
        // a whole class may be added at once
        if (!clock.instant().isBefore(asked.plus(UsersFile.LOOK_EVERY))) ask();
        return told.entrySet().stream()
                .filter(each -> each.getValue().users().containsKey(name.value()))
                .findFirst()
                .<Standing>map(each -> new Standing.Taken(each.getKey()))
                .or(() -> untold.map(Standing.Untold::new))
                .orElseGet(Standing.Free::new);
    }

    private void ask() throws InterruptedException {
        View view = views.current();
        Heard<FileUsers> heard = nodes.all(view, PATIENCE, node -> node.fileUsers(""));
        told.putAll(heard.answers());
        told.keySet()
                .removeIf(node ->
                        !heard.answers().containsKey(node) && !heard.silent().contains(node));
        Predicate<NodeName> isThere = name -> Optional.ofNullable(view.others().get(name))
                .filter(OtherUsersFiles::letsPeopleIn)
                .isPresent();
        untold = heard.silent().stream()
                .filter(node -> !told.containsKey(node) && isThere.test(node))
                .findFirst();
        asked = clock.instant();
    }

    private static boolean letsPeopleIn(OtherNode node) {
        return node.state() != OtherNode.State.UNREACHABLE
                && node.hint()
                        .filter(hint -> hint.roles().contains(Role.GATEWAY.word()))
                        .isPresent();
    }
}
