package org.carrel.web.rest;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.MetadataInfo;
import org.carrel.web.api.MetadataRequest;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.base.http.Answer;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.web.rest.Route.Shape;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What machines were told to remember: small texts by key, on each machine's own disk.
public final class MetadataResources {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataResources.class);
    private static final String ALL = ApiWords.NODES + "/{name}/metadata";

    private final Views views;
    private final Nodes nodes;
    private final Audit audit;

    public MetadataResources(Views views, Nodes nodes, Audit audit) {
        this.views = views;
        this.nodes = nodes;
        this.audit = audit;
    }

    public List<Route> routes() {
        Shape all = new Shape.Record(MetadataInfo.class);
        return List.of(
                Route.get(ALL, "getMetadata", "Get a node's metadata directly from that node")
                        .to(AccessRule.ADMIN)
                        .answers(200, all, "the response contains all metadata entries of the node")
                        .fails(404, "the node does not exist")
                        .fails(503, "the node is not responding")
                        .by(apiCall -> now(apiCall, Metadata.Change.NOTHING)),
                Route.post(
                                ALL,
                                "changeMetadata",
                                "Set or remove metadata entries of a node. All changes are applied together")
                        .to(AccessRule.ADMIN)
                        .takes(MetadataRequest.class)
                        .answers(
                                200,
                                all,
                                "the metadata was changed; the response contains all metadata entries of the node")
                        .fails(404, "the node does not exist")
                        .fails(409, "the change would exceed the maximum number of metadata entries")
                        .fails(503, "the node is not responding")
                        .by(this::change));
    }

    private Answer change(ApiCall apiCall) throws IOException, InterruptedException {
        Metadata.Change change = asked(apiCall);
        NodeName node = node(apiCall);
        Answer answer = now(apiCall, change);
        LOG.info(
                "node metadata changed node={} set={} removed={} by={}",
                node,
                change.set().keySet(),
                change.remove(),
                apiCall.asker().user());
        audit.note(Entry.of(What.NODE_METADATA, apiCall.asker().user(), Entry.OK)
                .with("node", node)
                .with("set", new TreeMap<>(change.set()))
                .with("removed", change.remove())
                .asked(apiCall.head()));
        return answer;
    }

    private Answer now(ApiCall apiCall, Metadata.Change change) throws InterruptedException {
        NodeName node = node(apiCall);
        try {
            Metadata now = nodes.at(node).change(change);
            return ApiCall.json(200, new MetadataInfo(node.value(), new TreeMap<>(now.entries())));
        } catch (IOException silent) {
            throw apiCall.refuse(
                    503, node + " is not responding; try again when the node is back up (" + silent.getMessage() + ")");
        } catch (IllegalArgumentException tooMany) {
            throw apiCall.refuse(409, String.valueOf(tooMany.getMessage()));
        }
    }

    private static Metadata.Change asked(ApiCall apiCall) throws IOException {
        MetadataRequest asked = apiCall.body(MetadataRequest.class);
        try {
            return new Metadata.Change(
                    Optional.ofNullable(asked.set()).orElse(Map.of()),
                    Set.copyOf(new HashSet<>(Optional.ofNullable(asked.remove()).orElse(List.of()))));
        } catch (NullPointerException nothing) {
            throw apiCall.refuse(400, "metadata keys and values must not be null");
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, String.valueOf(wrong.getMessage()));
        }
    }

    private NodeName node(ApiCall apiCall) {
        View view = views.current();
        return UnknownNames.node(view, apiCall.name("name"))
                .orElseThrow(() -> apiCall.refuse(404, UnknownNames.noNode(view)));
    }
}
