package org.carrel.web.rest;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.api.ForgetRequest;
import org.carrel.api.GuestInfo;
import org.carrel.api.HappenedInfo;
import org.carrel.api.NodeInfo;
import org.carrel.api.NodeList;
import org.carrel.api.TroubleInfo;
import org.carrel.base.AlertSource;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.cluster.JoinWait;
import org.carrel.cluster.Members;
import org.carrel.cluster.Members.ForgetResult;
import org.carrel.cluster.NodeRevocationService;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the REST endpoints that list, drain and remove nodes. Also provides the endpoint that lists alerts for
/// administrators.
public record NodeResources(
        Views views,
        NodeMapper mapper,
        NodeTimeline nodeTimeline,
        Nodes nodes,
        Members members,
        NodeRevocationService revocations,
        Audit audit,
        AlertSource alerts) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeResources.class);
    private static final String NODE_PATH = ApiProtocol.NODES + "/{name}";

    public List<Route> routes() {
        return List.of(
                Route.get(ApiProtocol.NODES, "listNodes", "List the nodes")
                        .requires(AccessRule.USE)
                        .answers(
                                200,
                                NodeList.class,
                                "the response lists the nodes. The list is"
                                        + " complete only if the 'missing' field is empty")
                        .handledBy(this::list),
                Route.get(NODE_PATH, "getNode", "Get a node")
                        .requires(AccessRule.USE)
                        .answers(200, NodeInfo.class, "the node")
                        .fails(404, "the node does not exist")
                        .handledBy(this::get),
                Route.post(
                                NODE_PATH + "/drain",
                                "drainNode",
                                "Drain a node: it accepts no new sessions, and existing sessions keep running")
                        .requires(AccessRule.ADMIN)
                        .answers(200, NodeInfo.class, "the node")
                        .fails(404, "the node does not exist")
                        .fails(503, "the node is not responding")
                        .handledBy(apiCall -> drain(apiCall, true)),
                Route.post(NODE_PATH + "/undrain", "undrainNode", "Let a drained node accept new sessions again")
                        .requires(AccessRule.ADMIN)
                        .answers(200, NodeInfo.class, "the node")
                        .fails(404, "the node does not exist")
                        .fails(503, "the node is not responding")
                        .handledBy(apiCall -> drain(apiCall, false)),
                Route.post(
                                NODE_PATH + "/forget",
                                "forgetNode",
                                "Remove a permanently offline node from the cluster's node list")
                        .requires(AccessRule.ADMIN)
                        .requestBody(ForgetRequest.class)
                        .answers(
                                202,
                                NodeInfo.class,
                                "the node was removed, and the other nodes will update their node lists shortly")
                        .fails(404, "the node does not exist")
                        .fails(
                                409,
                                "the node is still reachable, or you set 'revoke' but sent"
                                        + " the request to a node without the cluster's private key")
                        .handledBy(this::forget),
                Route.get(ApiProtocol.TIMELINE, "timeline", "List recent node events, newest first")
                        .requires(AccessRule.USE)
                        .answersList(
                                HappenedInfo.class, "the response lists at most " + NodeTimeline.MAX_EVENTS + " events")
                        .handledBy(_ -> ApiCall.items(nodeTimeline.events())),
                Route.get(
                                ApiProtocol.GUESTS,
                                "listGuests",
                                "List users who are working directly on the nodes, outside of Carrel sessions")
                        .requires(AccessRule.ADMIN)
                        .answersList(
                                GuestInfo.class,
                                "the response lists the users who are signed in directly to RStudio Server")
                        .handledBy(_ -> ApiCall.items(guests(views.current()))),
                Route.get(ApiProtocol.ALERTS, "listTroubles", "List problems that need an administrator's attention")
                        .requires(AccessRule.ADMIN)
                        .answersList(TroubleInfo.class, "the current problems")
                        .handledBy(this::listAlerts));
    }

    private static List<GuestInfo> guests(View view) {
        Stream<NodeFacts> others =
                view.others().values().stream().flatMap(other -> other.hint().map(OtherNode.Hint::facts).stream());
        return Stream.concat(view.nodes().stream(), others)
                .flatMap(node -> node.guests().stream()
                        .map(guest -> new GuestInfo(
                                node.name().value(),
                                guest.account(),
                                guest.cpuPercent(),
                                guest.memoryBytes(),
                                guest.since(),
                                guest.working(),
                                guest.project().orElse(null))))
                .sorted(Comparator.comparing(GuestInfo::account).thenComparing(GuestInfo::node))
                .toList();
    }

    private Answer listAlerts(ApiCall apiCall) {
        String node = views.current().nodes().getFirst().name().value();
        return ApiCall.items(alerts.activeAlerts().stream()
                .map(one -> TroubleInfo.of(node, one))
                .toList());
    }

    /// Waits while the node in the request's path may be one that has just started and is not listed yet.
    public static void awaitListed(ApiCall apiCall, Views views, Nodes nodes) throws InterruptedException {
        JoinWait joinWait = nodes.joinWait();
        String name = apiCall.pathParameter("name");
        joinWait.awaitWhile(() -> NotFoundErrors.findNode(views.current(), name).isEmpty() && joinWait.hasUnlisted());
    }

    private Answer get(ApiCall apiCall) throws InterruptedException {
        awaitListed(apiCall, views, nodes);
        Optional<OtherNode> other = findRemoteNode(apiCall);
        if (other.isPresent()) return ApiCall.json(200, info(other.get()));
        NodeFacts own = requireLocalNode(apiCall);
        return ApiCall.json(200, mapper.toInfo(own, own.draining(), views.current()));
    }

    private NodeInfo info(OtherNode other) {
        return mapper.toInfo(other, views.current());
    }

    private Answer forget(ApiCall apiCall) throws IOException {
        Optional<OtherNode> other = findRemoteNode(apiCall);
        if (Boolean.TRUE.equals(apiCall.body(ForgetRequest.class).revoke())) return revoke(apiCall, other);
        if (other.isEmpty() && !views.current().absentNames().contains(apiCall.pathParameter("name"))) {
            NodeFacts own = requireLocalNode(apiCall);
            throw apiCall.refuse(
                    409, own.name() + " is the node that received this request; a node cannot remove itself");
        }
        NodeName name = new NodeName(apiCall.pathParameter("name"));
        NodeInfo node = other.map(this::info).orElseGet(() -> mapper.unknown(name.value()));
        return switch (members.forget(name)) {
            case ForgetResult.Done() -> {
                audit.note(apiCall.auditEntry(EventType.NODE_FORGET)
                        .with("node", name)
                        .withRequest(apiCall.head()));
                yield ApiCall.json(202, node);
            }
            case ForgetResult.Reachable() ->
                throw apiCall.refuse(
                        409,
                        name + " is still reachable (state: " + node.state() + "); stop Carrel on that node first");
            case ForgetResult.Unknown() -> throw apiCall.refuse(404, NotFoundErrors.nodeNotFound(views.current()));
        };
    }

    /// Revokes a node. A node that is no longer listed can be specified by its ID.
    private Answer revoke(ApiCall apiCall, Optional<OtherNode> other) throws IOException {
        String named = other.map(node -> node.id().value()).orElse(apiCall.pathParameter("name"));
        if (views.current().nodes().stream().anyMatch(own -> own.name().value().equals(named)))
            throw apiCall.refuse(409, named + " is the node that received this request; a node cannot remove itself");
        return switch (revocations.revoke(named)) {
            case NodeRevocationService.Answer.Done(var one) -> {
                audit.note(apiCall.auditEntry(EventType.NODE_SHUT_OUT)
                        .with("node", one.name())
                        .with("id", one.node())
                        .withRequest(apiCall.head()));
                yield ApiCall.json(202, other.isPresent() ? info(other.get()) : mapper.unknown(one.name()));
            }
            case NodeRevocationService.Answer.Unknown() ->
                throw apiCall.refuse(
                        404,
                        NotFoundErrors.nodeNotFound(views.current())
                                + "; for a node that has left the cluster, specify the"
                                + " node ID from the log instead of the name");
            case NodeRevocationService.Answer.Impossible(var reason) -> throw apiCall.refuse(409, reason);
        };
    }

    private Optional<OtherNode> findRemoteNode(ApiCall apiCall) {
        return views.current().others().values().stream()
                .filter(node -> node.name().value().equals(apiCall.pathParameter("name")))
                .findFirst();
    }

    private Answer list(ApiCall apiCall) {
        View view = views.current();
        List<NodeInfo> known = mapper.all(view).stream()
                .sorted(Comparator.comparing(NodeInfo::name))
                .toList();
        return ApiCall.json(200, new NodeList(known, view.absentNames()));
    }

    private Answer drain(ApiCall apiCall, boolean on) throws InterruptedException {
        awaitListed(apiCall, views, nodes);
        Optional<OtherNode> other = findRemoteNode(apiCall);
        NodeName name = other.isPresent()
                ? other.get().name()
                : requireLocalNode(apiCall).name();
        try {
            nodes.at(name).drain(on);
        } catch (IOException unreachable) {
            throw apiCall.refuse(
                    503,
                    name + " is not responding; try again when the node is back up (" + unreachable.getMessage() + ")");
        }
        LOG.info(
                "node drain state changed node={} draining={} by={}",
                name,
                on,
                apiCall.caller().user());
        audit.note(Entry.of(EventType.NODE_DRAIN, apiCall.caller().user(), on ? "on" : "off")
                .with("node", name)
                .withRequest(apiCall.head()));
        return ApiCall.json(
                200,
                other.isPresent()
                        ? info(findRemoteNode(apiCall).orElse(other.get()))
                        : mapper.toInfo(requireLocalNode(apiCall), on, views.current()));
    }

    private NodeFacts requireLocalNode(ApiCall apiCall) {
        return views.current().nodes().stream()
                .filter(node -> node.name().value().equals(apiCall.pathParameter("name")))
                .findFirst()
                .orElseThrow(() -> apiCall.refuse(404, NotFoundErrors.nodeNotFound(views.current())));
    }
}
