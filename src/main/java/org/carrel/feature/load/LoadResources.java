package org.carrel.feature.load;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.cluster.Node;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.feature.load.LoadInfo.NodeLoadInfo;
import org.carrel.peer.transport.ErrorResponse;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Provides the REST endpoint that collects the load history from all nodes.
public record LoadResources(Views views, Nodes nodes, InstantSource clock) {
    public List<Route> routes() {
        return List.of(Route.get(
                        ApiProtocol.ROOT + "/load-history", "getLoadHistory", "Get the load history of every node")
                .requires(AccessRule.ADMIN)
                .parameter(
                        "period",
                        Route.Parameter.Type.TEXT,
                        "`day` (the default) in steps of 5 minutes, or `week` in steps of 30 minutes")
                .answers(200, LoadInfo.class, "one value for each node, metric and step; null if nothing was measured")
                .handledBy(call -> ApiCall.json(200, collect(query(call)))));
    }

    private LoadQuery query(ApiCall call) {
        return switch (call.parameter("period").orElse("day")) {
            case "day" -> LoadQuery.day(clock.instant());
            case "week" -> LoadQuery.week(clock.instant());
            default -> throw call.refuse(400, "period: must be `day` or `week`");
        };
    }

    LoadInfo collect(LoadQuery query) throws InterruptedException {
        var responses = nodes.all(views.current(), LoadSource.TIMEOUT, node -> read(node, query));
        List<NodeLoadInfo> items = new ArrayList<>();
        responses
                .answers()
                .forEach((name, history) -> items.add(new NodeLoadInfo(
                        name.value(), history.isPresent() ? "ok" : "unsupported", history.orElse(null))));
        responses.unreachable().forEach(name -> items.add(new NodeLoadInfo(name.value(), "unreachable", null)));
        items.sort(Comparator.comparing(NodeLoadInfo::node));
        return new LoadInfo(query.from(), query.stepSeconds(), query.steps(), items);
    }

    private static Optional<LoadHistory> read(Node node, LoadQuery query) throws IOException, InterruptedException {
        try {
            return Optional.of(node.api(LoadSource.class).read(query));
        } catch (ErrorResponse error) {
            // COMPAT(c597d6f5): An older node has no load history.
            if (error.isUnknownCall()) return Optional.empty();
            throw error;
        }
    }
}
