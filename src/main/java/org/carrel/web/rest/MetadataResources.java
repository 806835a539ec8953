package org.carrel.web.rest;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.carrel.api.ApiProtocol;
import org.carrel.api.MetadataInfo;
import org.carrel.api.MetadataRequest;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the REST endpoints for node metadata, which consists of small key-value pairs that each node stores on its
/// own disk.
public record MetadataResources(Views views, Nodes nodes, Audit audit) {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataResources.class);
    private static final String METADATA_PATH = ApiProtocol.NODES + "/{name}/metadata";

    public List<Route> routes() {
        return List.of(
                Route.get(METADATA_PATH, "getMetadata", "Get a node's metadata directly from that node")
                        .requires(AccessRule.ADMIN)
                        .answers(200, MetadataInfo.class, "the response contains all metadata entries of the node")
                        .fails(404, "the node does not exist")
                        .fails(503, "the node is not responding")
                        .handledBy(apiCall -> applyChange(apiCall, Metadata.Change.NOTHING)),
                Route.post(
                                METADATA_PATH,
                                "changeMetadata",
                                "Set or remove metadata entries of a node. All changes are applied together")
                        .requires(AccessRule.ADMIN)
                        .requestBody(MetadataRequest.class)
                        .answers(
                                200,
                                MetadataInfo.class,
                                "the metadata was changed; the response contains all metadata entries of the node")
                        .fails(404, "the node does not exist")
                        .fails(409, "the change would exceed the maximum number of metadata entries")
                        .fails(503, "the node is not responding")
                        .handledBy(this::change));
    }

    private Answer change(ApiCall apiCall) throws IOException, InterruptedException {
        Metadata.Change change = parseChange(apiCall);
        NodeName node = node(apiCall);
        Answer answer = applyChange(apiCall, change);
        LOG.info(
                "node metadata changed node={} set={} removed={} by={}",
                node,
                change.set().keySet(),
                change.remove(),
                apiCall.caller().user());
        audit.note(apiCall.auditEntry(EventType.NODE_METADATA)
                .with("node", node)
                .with("set", new TreeMap<>(change.set()))
                .with("removed", change.remove())
                .withRequest(apiCall.head()));
        return answer;
    }

    private Answer applyChange(ApiCall apiCall, Metadata.Change change) throws InterruptedException {
        NodeName node = node(apiCall);
        try {
            Metadata updated = nodes.at(node).change(change);
            return ApiCall.json(200, new MetadataInfo(node.value(), new TreeMap<>(updated.entries())));
        } catch (IOException unreachable) {
            throw apiCall.refuse(
                    503,
                    node + " is not responding; try again when the node is back up (" + unreachable.getMessage() + ")");
        } catch (IllegalArgumentException tooMany) {
            throw apiCall.refuse(409, String.valueOf(tooMany.getMessage()));
        }
    }

    private static Metadata.Change parseChange(ApiCall apiCall) throws IOException {
        MetadataRequest request = apiCall.body(MetadataRequest.class);
        try {
            return new Metadata.Change(
                    Optional.ofNullable(request.set()).orElse(Map.of()),
                    Set.copyOf(
                            new HashSet<>(Optional.ofNullable(request.remove()).orElse(List.of()))));
        } catch (NullPointerException nothing) {
            throw apiCall.refuse(400, "metadata keys and values must not be null");
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, String.valueOf(wrong.getMessage()));
        }
    }

    private NodeName node(ApiCall apiCall) throws InterruptedException {
        NodeResources.awaitListed(apiCall, views, nodes);
        View view = views.current();
        return NotFoundErrors.findNode(view, apiCall.pathParameter("name"))
                .orElseThrow(() -> apiCall.refuse(404, NotFoundErrors.nodeNotFound(view)));
    }
}
