package org.carrel.web.rest;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.cluster.view.View;

/// What is answered to who names a node or a user that there isn't.
public final class UnknownNames {
    private static final int NAMES_MOST = 10;

    private UnknownNames() {}

    public static Optional<NodeName> node(View view, String name) {
        return nodes(view).filter(node -> node.value().equals(name)).findFirst();
    }

    /// a sentence with the names there are
    public static String noNode(View view) {
        List<String> names = nodes(view).map(NodeName::value).sorted().toList();
        return "node not found; known nodes: "
                + names.stream().limit(NAMES_MOST).collect(Collectors.joining(", "))
                + (names.size() > NAMES_MOST ? " and " + (names.size() - NAMES_MOST) + " more" : "");
    }

    public static Refusal noUser(ApiCall apiCall, Owner user) {
        return apiCall.refuse(404, "user not found: " + user);
    }

    private static Stream<NodeName> nodes(View view) {
        return Stream.concat(view.nodes().stream().map(node -> node.name()), view.others().keySet().stream());
    }
}
