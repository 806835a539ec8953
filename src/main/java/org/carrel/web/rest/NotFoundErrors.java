package org.carrel.web.rest;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;

/// Builds the errors for requests that refer to an unknown node or user.
public final class NotFoundErrors {
    private static final int MAX_LISTED_NAMES = 10;

    private NotFoundErrors() {}

    public static Optional<NodeName> findNode(View view, String name) {
        return nodes(view).filter(node -> node.value().equals(name)).findFirst();
    }

    /// Returns an error message that lists the known nodes.
    public static String nodeNotFound(View view) {
        List<String> names = nodes(view).map(NodeName::value).sorted().toList();
        return "node not found; known nodes: "
                + names.stream().limit(MAX_LISTED_NAMES).collect(Collectors.joining(", "))
                + (names.size() > MAX_LISTED_NAMES ? " and " + (names.size() - MAX_LISTED_NAMES) + " more" : "");
    }

    public static ApiRefusal userNotFound(ApiCall apiCall, Owner user) {
        return apiCall.refuse(404, unknownUsers(user));
    }

    public static Message unknownUsers(Object names) {
        return Message.of("user.not-found", "user not found: {names}", names);
    }

    private static Stream<NodeName> nodes(View view) {
        return Stream.concat(view.nodes().stream().map(node -> node.name()), view.others().keySet().stream());
    }
}
