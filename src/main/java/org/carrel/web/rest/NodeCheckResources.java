package org.carrel.web.rest;

import java.util.List;
import java.util.function.Supplier;
import org.carrel.api.NodeCheck;
import org.carrel.domain.access.AccessRule;

/// Provides the REST endpoint from which `carrel join` and `carrel check` learn what this node lacks.
public record NodeCheckResources(Supplier<NodeCheck> check) {
    public List<Route> routes() {
        return List.of(Route.get(
                        NodeCheck.PATH,
                        "checkNode",
                        "List what this node lacks for its apps. This request must be sent to the local socket")
                .requires(AccessRule.LOCAL_SOCKET)
                .answers(200, NodeCheck.class, "the result of the check")
                .handledBy(_ -> ApiCall.json(200, check.get())));
    }
}
