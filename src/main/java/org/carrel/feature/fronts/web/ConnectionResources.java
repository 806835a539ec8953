package org.carrel.feature.fronts.web;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.base.http.Answer;
import org.carrel.cluster.Node;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.fronts.service.NodeConnections;
import org.carrel.session.agent.Connections;
import org.carrel.web.api.ApiWords;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;

/// Connections of fronts in the whole cluster, whichever node is asked, and the end of what serves one.
public final class ConnectionResources {
    /// for who is slow to answer
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Pattern ID = Pattern.compile("(.{1,100})-([0-9]{1,10})");

    private final Nodes nodes;
    private final Views views;
    private final Audit audit;

    public ConnectionResources(Nodes nodes, Views views, Audit audit) {
        this.nodes = nodes;
        this.views = views;
        this.audit = audit;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(
                                ApiWords.CONNECTIONS,
                                "listConnections",
                                "List Rserve client connections and the R process that serves each connection")
                        .to(AccessRule.ADMIN)
                        .parameter("app", Type.TEXT, "return only connections to this app")
                        .answers(
                                200,
                                new Shape.Record(ConnectionsInfo.class),
                                "the response lists the connections, grouped by app and sorted from oldest to newest")
                        .by(this::list),
                Route.delete(
                                ApiWords.CONNECTIONS + "/{id}",
                                "endConnection",
                                "Stop the R process that serves a connection")
                        .to(AccessRule.ADMIN)
                        .answers(
                                200,
                                new Shape.Record(ConnectionInfo.class),
                                "the R process was stopped; the response shows the last state of the connection")
                        .fails(404, "the connection does not exist")
                        .fails(503, "the node that serves the connection is not responding")
                        .by(this::end));
    }

    private Answer list(ApiCall apiCall) throws InterruptedException {
        Nodes.Heard<Connections> heard = look();
        List<ConnectionInfo> all = ConnectionMapper.fold(heard.answers());
        return ApiCall.json(
                200,
                new ConnectionsInfo(
                        apiCall.parameter("app")
                                .map(app -> all.stream()
                                        .filter(one -> one.app().equals(app))
                                        .toList())
                                .orElse(all),
                        heard.silent().stream().map(NodeName::value).toList()));
    }

    private Nodes.Heard<Connections> look() throws InterruptedException {
        return nodes.all(views.current(), PATIENCE, node -> node.api(NodeConnections.class).connections());
    }

    private Answer end(ApiCall apiCall) throws InterruptedException {
        String id = apiCall.name("id");
        Matcher parts = ID.matcher(id);
        // its gateway may be any node, and only for its own words all need to be asked
        ConnectionInfo one = (parts.matches() ? ConnectionMapper.fold(look().answers()) : List.<ConnectionInfo>of())
                .stream()
                        .filter(it -> id.equals(it.id()))
                        .findFirst()
                        .orElseThrow(() -> apiCall.refuse(
                                404,
                                "connection not found; see " + ApiWords.CONNECTIONS + " for the open connections"));
        try {
            boolean found = nodes.at(new NodeName(parts.group(1))).api(NodeConnections.class).endConnection(Long.parseLong(parts.group(2)));
            if (!found) throw apiCall.refuse(404, "the connection has already closed");
        } catch (IOException silent) {
            throw apiCall.refuse(503, "could not close the connection on its node: " + silent.getMessage());
        }
        audit.note(Entry.of(What.CONNECTION_END, apiCall.asker().user(), Entry.OK)
                .with("connection", id)
                .with("app", one.app())
                .asked(apiCall.head()));
        return ApiCall.json(200, one);
    }
}
