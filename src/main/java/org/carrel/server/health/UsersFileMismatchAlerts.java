package org.carrel.server.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cluster.FileUsers;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;

/// Reports users whose entries differ between the users files of this node and another gateway. Such users may be able
/// to sign in on one node but not on the other.
/// @param localUsers supplies the users in this node's users file
public record UsersFileMismatchAlerts(Views views, Nodes nodes, Supplier<FileUsers> localUsers) implements AlertSource {
    private static final AlertType FILES_DIFFER = AlertType.warning(
                    "users-differ.files",
                    "the users file on {node} differs from the one on this node",
                    "copy the same users file to every node, or move these users to the"
                            + " cluster's user registry with `carrel user import FILE`")
            .clusterWide();
    private static final AlertType USERS_DIFFER = AlertType.warning(
                    "users-differ.users",
                    "the users file on {node} differs from the one on this node; affected users: {users}",
                    "copy the same users file to every node, or move these users to the"
                            + " cluster's user registry with `carrel user import FILE`")
            .clusterWide();

    public static final String TOPIC = "users-differ";
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_LISTED_USERS = 5;

    @Override
    public Cost cost() {
        return Cost.CALLS_NODES;
    }

    @Override
    public List<Alert> activeAlerts() {
        FileUsers local = localUsers.get();
        List<Alert> alerts = new ArrayList<>();
        try {
            nodes.listedIn(views.current(), TIMEOUT, node -> node.fileUsers(local.digest()))
                    .answers()
                    .forEach((node, remote) -> {
                        if (!remote.digest().equals(local.digest())) alerts.add(alert(node, local, remote));
                    });
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        return alerts;
    }

    static Alert alert(NodeName node, FileUsers local, FileUsers remote) {
        List<String> names = differing(local.users(), remote.users());
        String listed = String.join(", ", names.subList(0, Math.min(MAX_LISTED_USERS, names.size())));
        String affected = names.size() > MAX_LISTED_USERS
                ? listed + " and " + (names.size() - MAX_LISTED_USERS) + " more"
                : listed;
        return affected.isEmpty()
                ? FILES_DIFFER.with("node", node)
                : USERS_DIFFER.with("node", node, "users", affected);
    }

    /// Returns the user names whose entries differ between the two maps. If a map was truncated at
    /// `FileUsers.MAX_USERS`, names after its last entry are ignored.
    private static List<String> differing(SortedMap<String, String> local, SortedMap<String, String> remote) {
        TreeSet<String> names = new TreeSet<>(local.keySet());
        names.addAll(remote.keySet());
        String end = Stream.of(local, remote)
                .filter(it -> it.size() == FileUsers.MAX_USERS)
                .map(SortedMap::lastKey)
                .min(String::compareTo)
                .orElse("~");
        return names.headSet(end, true).stream()
                .filter(name -> !Objects.equals(local.get(name), remote.get(name)))
                .toList();
    }
}
