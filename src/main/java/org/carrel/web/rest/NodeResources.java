package org.carrel.web.rest;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.ForgetRequest;
import org.carrel.web.api.GuestInfo;
import org.carrel.web.api.HappenedInfo;
import org.carrel.base.json.Items;
import org.carrel.web.api.NodeInfo;
import org.carrel.web.api.NodeList;
import org.carrel.web.api.TroubleInfo;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.carrel.base.http.Answer;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.cluster.Members;
import org.carrel.cluster.Members.Forgot;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.ShutOuts;
import org.carrel.base.Troubles;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.web.rest.Route.Shape;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Nodes: what they have and hold, drain and undrain, and what an administrator should look at.
public final class NodeResources {
    private static final Logger LOG = LoggerFactory.getLogger(NodeResources.class);
    private static final String ONE = ApiWords.NODES + "/{name}";

    private final Views views;
    private final NodeMapper folding;
    private final NodeTimeline nodeTimeline;
    private final Nodes nodes;
    private final Members members;
    private final ShutOuts shutOuts;
    private final Audit audit;
    private final Troubles troubles;

    public NodeResources(
            Views views,
            NodeMapper folding,
            NodeTimeline nodeTimeline,
            Nodes nodes,
            Members members,
            ShutOuts shutOuts,
            Audit audit,
            Troubles troubles) {
        this.folding = folding;
        this.nodeTimeline = nodeTimeline;
        this.members = members;
        this.shutOuts = shutOuts;
        this.audit = audit;
        this.troubles = troubles;
        this.views = views;
        this.nodes = nodes;
    }

    public List<Route> routes() {
        Shape one = new Shape.Record(NodeInfo.class);
        return List.of(
                Route.get(ApiWords.NODES, "listNodes", "List the nodes")
                        .to(AccessRule.USE)
                        .answers(
                                200,
                                new Shape.Record(NodeList.class),
                                "the response lists the nodes. The list is"
                                        + " complete only if the 'missing' field is empty")
                        .by(this::list),
                Route.get(ONE, "getNode", "Get a node")
                        .to(AccessRule.USE)
                        .answers(200, one, "the node")
                        .fails(404, "the node does not exist")
                        .by(this::one),
                Route.post(
                                ONE + "/drain",
                                "drainNode",
                                "Drain a node: it accepts no new sessions, and existing sessions keep running")
                        .to(AccessRule.ADMIN)
                        .answers(200, one, "the node")
                        .fails(404, "the node does not exist")
                        .fails(503, "the node is not responding")
                        .by(apiCall -> drain(apiCall, true)),
                Route.post(ONE + "/undrain", "undrainNode", "Let a drained node accept new sessions again")
                        .to(AccessRule.ADMIN)
                        .answers(200, one, "the node")
                        .fails(404, "the node does not exist")
                        .fails(503, "the node is not responding")
                        .by(apiCall -> drain(apiCall, false)),
                Route.post(
                                ONE + "/forget",
                                "forgetNode",
                                "Remove a permanently offline node from the cluster's node list")
                        .to(AccessRule.ADMIN)
                        .takes(ForgetRequest.class)
                        .answers(
                                202,
                                one,
                                "the node was removed, and the other nodes will update their node lists shortly")
                        .fails(404, "the node does not exist")
                        .fails(
                                409,
                                "the node is still reachable, or you set 'revoke' but sent"
                                        + " the request to a node without the cluster's private key")
                        .by(this::forget),
                Route.get(ApiWords.TIMELINE, "timeline", "List recent node events, newest first")
                        .to(AccessRule.USE)
                        .answers(
                                200,
                                new Shape.ListOf(HappenedInfo.class),
                                "the response lists at most " + NodeTimeline.MOST + " events")
                        .by(_ -> ApiCall.json(200, new Items<>(nodeTimeline.happened()))),
                Route.get(
                                ApiWords.GUESTS,
                                "listGuests",
                                "List users who are working directly on the nodes, outside of Carrel sessions")
                        .to(AccessRule.ADMIN)
                        .answers(
                                200,
                                new Shape.ListOf(GuestInfo.class),
                                "the response lists the users who are signed in directly to RStudio Server")
                        .by(_ -> ApiCall.json(200, new Items<>(guests(views.current())))),
                Route.get(ApiWords.TROUBLES, "listTroubles", "List problems that need an administrator's attention")
                        .to(AccessRule.ADMIN)
                        .answers(200, new Shape.ListOf(TroubleInfo.class), "the current problems")
                        .by(this::troubles));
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

    private Answer troubles(ApiCall apiCall) {
        String node = views.current().nodes().getFirst().name().value();
        return ApiCall.json(
                200,
                new Items<>(troubles.present().stream()
                        .map(one -> new TroubleInfo(node, one.about(), one.what(), one.next()))
                        .toList()));
    }

    private Answer one(ApiCall apiCall) {
        Optional<OtherNode> other = other(apiCall);
        if (other.isPresent()) return ApiCall.json(200, info(other.get()));
        NodeFacts own = node(apiCall);
        return ApiCall.json(200, folding.fold(own, own.draining(), views.current()));
    }

    private NodeInfo info(OtherNode other) {
        return folding.fold(other, views.current());
    }

    private Answer forget(ApiCall apiCall) throws IOException {
        Optional<OtherNode> other = other(apiCall);
        if (Boolean.TRUE.equals(apiCall.body(ForgetRequest.class).revoke())) return shutOut(apiCall, other);
        if (other.isEmpty() && !views.current().absentNames().contains(apiCall.name("name"))) {
            NodeFacts own = node(apiCall);
            throw apiCall.refuse(
                    409, own.name() + " is the node that received this request; a node cannot remove itself");
        }
        NodeName name = new NodeName(apiCall.name("name"));
        NodeInfo node = other.map(this::info).orElseGet(() -> folding.unknown(name.value()));
        return switch (members.forget(name)) {
            case Forgot.Done() -> {
                audit.note(Entry.of(What.NODE_FORGET, apiCall.asker().user(), Entry.OK)
                        .with("node", name)
                        .asked(apiCall.head()));
                yield ApiCall.json(202, node);
            }
            case Forgot.Reachable() ->
                throw apiCall.refuse(
                        409,
                        name + " is still reachable (state: " + node.state() + "); stop Carrel on that node first");
            case Forgot.Unknown() -> throw apiCall.refuse(404, UnknownNames.noNode(views.current()));
        };
    }

    /// Also one that is on the list no more, by its id.
    private Answer shutOut(ApiCall apiCall, Optional<OtherNode> other) throws IOException {
        String named = other.map(node -> node.id().value()).orElse(apiCall.name("name"));
        if (views.current().nodes().stream().anyMatch(own -> own.name().value().equals(named)))
            throw apiCall.refuse(409, named + " is the node that received this request; a node cannot remove itself");
        return switch (shutOuts.shutOut(named)) {
            case ShutOuts.Answer.Done(var one) -> {
                audit.note(Entry.of(What.NODE_SHUT_OUT, apiCall.asker().user(), Entry.OK)
                        .with("node", one.name())
                        .with("id", one.node())
                        .asked(apiCall.head()));
                yield ApiCall.json(202, other.isPresent() ? info(other.get()) : folding.unknown(one.name()));
            }
            case ShutOuts.Answer.Unknown() ->
                throw apiCall.refuse(
                        404,
                        UnknownNames.noNode(views.current()) + "; for a node that has left the cluster, specify the"
                                + " node ID from the log instead of the name");
            case ShutOuts.Answer.Impossible(var why) -> throw apiCall.refuse(409, why);
        };
    }

    private Optional<OtherNode> other(ApiCall apiCall) {
        return views.current().others().values().stream()
                .filter(node -> node.name().value().equals(apiCall.name("name")))
                .findFirst();
    }

    private Answer list(ApiCall apiCall) {
        View view = views.current();
        List<NodeInfo> known = folding.all(view).stream()
                .sorted(Comparator.comparing(NodeInfo::name))
                .toList();
        return ApiCall.json(200, new NodeList(known, view.absentNames()));
    }

    private Answer drain(ApiCall apiCall, boolean on) throws InterruptedException {
        Optional<OtherNode> other = other(apiCall);
        NodeName name = other.isPresent() ? other.get().name() : node(apiCall).name();
        try {
            nodes.at(name).drain(on);
        } catch (IOException silent) {
            throw apiCall.refuse(
                    503, name + " is not responding; try again when the node is back up (" + silent.getMessage() + ")");
        }
        LOG.info(
                "node drain state changed node={} draining={} by={}",
                name,
                on,
                apiCall.asker().user());
        audit.note(Entry.of(What.NODE_DRAIN, apiCall.asker().user(), on ? "on" : "off")
                .with("node", name)
                .asked(apiCall.head()));
        return ApiCall.json(
                200, other.isPresent() ? info(other.get()) : folding.fold(node(apiCall), on, views.current()));
    }

    private NodeFacts node(ApiCall apiCall) {
        return views.current().nodes().stream()
                .filter(node -> node.name().value().equals(apiCall.name("name")))
                .findFirst()
                .orElseThrow(() -> apiCall.refuse(404, UnknownNames.noNode(views.current())));
    }
}
