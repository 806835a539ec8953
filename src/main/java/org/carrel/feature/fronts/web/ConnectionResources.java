package org.carrel.feature.fronts.web;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.feature.fronts.service.FrontConnectionList;
import org.carrel.feature.fronts.service.NodeConnections;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Parameter.Type;

/// Provides the REST endpoints for connections to TCP fronts. One endpoint lists the connections of the whole cluster.
/// The other stops the process that serves a connection. Any node can handle these requests.
public record ConnectionResources(Nodes nodes, Views views, Audit audit) {
    /// Lists the connections to TCP fronts.
    public static final String CONNECTIONS = ApiProtocol.ROOT + "/connections";

    /// The maximum time to wait for slow nodes.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern ID = Pattern.compile("(.{1,100})-([0-9]{1,10})");

    public List<Route> routes() {
        return List.of(
                Route.get(
                                CONNECTIONS,
                                "listConnections",
                                "List Rserve client connections and the R process that serves each connection")
                        .requires(AccessRule.ADMIN)
                        .parameter("app", Type.TEXT, "return only connections to this app")
                        .answers(
                                200,
                                ConnectionsInfo.class,
                                "the response lists the connections, grouped by app and sorted from oldest to newest")
                        .handledBy(this::list),
                Route.delete(CONNECTIONS + "/{id}", "endConnection", "Stop the R process that serves a connection")
                        .requires(AccessRule.ADMIN)
                        .answers(
                                200,
                                ConnectionInfo.class,
                                "the R process was stopped; the response shows the last state of the connection")
                        .fails(404, "the connection does not exist")
                        .fails(503, "the node that serves the connection is not responding")
                        .handledBy(this::end));
    }

    private Answer list(ApiCall apiCall) throws InterruptedException {
        Nodes.Responses<FrontConnectionList> responses = queryAllNodes();
        List<ConnectionInfo> listed = new ArrayList<>(ConnectionMapper.merge(responses.answers()));
        apiCall.parameter("app")
                .ifPresent(app -> listed.removeIf(it -> !it.app().equals(app)));
        List<String> silent =
                responses.unreachable().stream().map(NodeName::value).toList();
        return ApiCall.json(200, new ConnectionsInfo(listed, silent));
    }

    private Nodes.Responses<FrontConnectionList> queryAllNodes() throws InterruptedException {
        return nodes.all(
                views.current(),
                TIMEOUT,
                node -> node.api(NodeConnections.class).connections());
    }

    private Answer end(ApiCall apiCall) throws InterruptedException {
        String id = apiCall.pathParameter("id");
        Matcher parts = ID.matcher(id);
        // All nodes are queried only to describe the connection, because any node could be its gateway.
        List<ConnectionInfo> all =
                parts.matches() ? ConnectionMapper.merge(queryAllNodes().answers()) : List.of();
        ConnectionInfo connection = all.stream()
                .filter(it -> id.equals(it.id()))
                .findFirst()
                .orElseThrow(() ->
                        apiCall.refuse(404, "connection not found; see " + CONNECTIONS + " for the open connections"));
        try {
            boolean found = nodes.at(new NodeName(parts.group(1)))
                    .api(NodeConnections.class)
                    .endConnection(Long.parseLong(parts.group(2)));
            if (!found) throw apiCall.refuse(404, Message.of("connection.closed", "the connection has already closed"));
        } catch (IOException unreachable) {
            throw apiCall.refuse(503, "could not close the connection on its node: " + unreachable.getMessage());
        }
        audit.note(apiCall.auditEntry(EventType.CONNECTION_END)
                .with("connection", id)
                .with("app", connection.app())
                .withRequest(apiCall.head()));
        return ApiCall.json(200, connection);
    }
}
