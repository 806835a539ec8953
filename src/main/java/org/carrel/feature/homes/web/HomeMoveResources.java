package org.carrel.feature.homes.web;

import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Provides the REST endpoint from which the Cluster page shows homes and moves.
/// @param report empty if all nodes share the homes
public record HomeMoveResources(Optional<HomeMoveReport> report) {
    public static HomeMoveResources ofSharedHomes() {
        return new HomeMoveResources(Optional.empty());
    }

    public List<Route> routes() {
        return List.of(Route.get(
                        ApiProtocol.ROOT + "/home-moves",
                        "listHomeMoves",
                        "Count the home directories on each node, and list their recent moves."
                                + " Only administrators see the moves of other users")
                .requires(AccessRule.USE)
                .answers(200, HomeMoveList.class, "the response lists the nodes and the moves")
                .handledBy(this::list));
    }

    private Answer list(ApiCall apiCall) throws InterruptedException {
        if (report.isEmpty()) return ApiCall.json(200, new HomeMoveList(false, List.of(), List.of(), null, null));
        HomeMoveList list = apiCall.caller().isAdmin()
                ? report.get().forAdministrators()
                : report.get().forUser(apiCall.caller().user());
        return ApiCall.json(200, list);
    }
}
