package org.carrel.feature.homes.web;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.api.ApiProtocol;
import org.carrel.api.DrainInfo;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.homes.service.DrainService;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.NodeResources;
import org.carrel.web.rest.NotFoundErrors;
import org.carrel.web.rest.Route;

/// Provides the REST endpoints that evacuate a node, and that report what depends on a drained node.
/// @param outlookOfOlderNode describes a node that is too old to report on itself
public record DrainResources(Views views, Nodes nodes, Function<NodeName, DrainInfo> outlookOfOlderNode, Audit audit) {
    private static final String NODE_PATH = ApiProtocol.NODES + "/{name}";

    public List<Route> routes() {
        return List.of(
                Route.get(
                                NODE_PATH + "/drain",
                                "getDrain",
                                "Get the users who wait while a node is drained, or the progress of its evacuation")
                        .requires(AccessRule.ADMIN)
                        .answers(200, DrainInfo.class, "what depends on the node")
                        .fails(404, "the node does not exist")
                        .fails(503, "the node is not responding")
                        .handledBy(this::status),
                Route.post(
                                NODE_PATH + "/evacuate",
                                "evacuateNode",
                                "Drain a node, and move its homes and replicas to other nodes until it is undrained")
                        .requires(AccessRule.ADMIN)
                        .answers(202, DrainInfo.class, "the evacuation has started; to follow it, use getDrain")
                        .fails(404, "the node does not exist")
                        .fails(409, "the node runs a version of Carrel that cannot evacuate it")
                        .fails(503, "the node is not responding")
                        .handledBy(this::evacuate));
    }

    private Answer status(ApiCall apiCall) throws InterruptedException {
        NodeName name = requireNode(apiCall);
        if (isOlder(name)) return ApiCall.json(200, outlookOfOlderNode.apply(name));
        try {
            return ApiCall.json(200, nodes.at(name).api(DrainService.class).status());
        } catch (IOException failed) {
            throw apiCall.refuse(503, "could not get the state of " + name + ": " + failed.getMessage());
        }
    }

    private Answer evacuate(ApiCall apiCall) throws InterruptedException {
        NodeName name = requireNode(apiCall);
        if (isOlder(name))
            throw apiCall.refuse(
                    409,
                    name + " runs an earlier version of Carrel; upgrade it, or move each home with `carrel home move`");
        try {
            nodes.at(name).drain(true);
            audit.note(
                    Audit.Entry.of(Audit.EventType.NODE_DRAIN, apiCall.caller().user(), "on")
                            .with("node", name)
                            .with("evacuate", true)
                            .withRequest(apiCall.head()));
            return ApiCall.json(202, nodes.at(name).api(DrainService.class).evacuate());
        } catch (IOException failed) {
            throw apiCall.refuse(
                    503,
                    "could not evacuate " + name + "; try again when the node responds (" + failed.getMessage() + ")");
        }
    }

    private NodeName requireNode(ApiCall apiCall) throws InterruptedException {
        NodeResources.awaitListed(apiCall, views, nodes);
        View view = views.current();
        return NotFoundErrors.findNode(view, apiCall.pathParameter("name"))
                .orElseThrow(() -> apiCall.refuse(404, NotFoundErrors.nodeNotFound(view)));
    }

    /// COMPAT(0.17.0): An older node cannot move its homes away when it is drained.
    private boolean isOlder(NodeName name) {
        return Optional.ofNullable(views.current().others().get(name))
                .flatMap(OtherNode::hint)
                .filter(hint -> !MinimumVersion.V0_18.isMetBy(hint.facts().version()))
                .isPresent();
    }
}
