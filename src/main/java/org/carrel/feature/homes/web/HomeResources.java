package org.carrel.feature.homes.web;

import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Items;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.service.HomeDesk;
import org.carrel.feature.homes.service.HomeDesk.Move;
import org.carrel.feature.homes.service.Replicas;
import org.carrel.web.api.ApiWords;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Shape;
import org.carrel.web.rest.UnknownNames;
import org.jspecify.annotations.Nullable;

/// Where users' files are, and their moves. Empty where all machines share them.
public final class HomeResources {
    private static final String ONE = ApiWords.HOMES + "/{user}";
    private static final int MOVES_KNOWN = 1000;

    private final Optional<HomeDesk> own;
    private final Replicas replicas;
    private final Nodes nodes;
    private final Views views;
    private final Predicate<UserId> people;
    private final Audit audit;
    /// where those that were asked for here lead to
    private final Map<Owner, NodeName> asked = new LinkedHashMap<>();

    public HomeResources(
            Optional<HomeDesk> own,
            Replicas replicas,
            Nodes nodes,
            Views views,
            Predicate<UserId> people,
            Audit audit) {
        this.people = people;
        this.own = own;
        this.replicas = replicas;
        this.nodes = nodes;
        this.views = views;
        this.audit = audit;
    }

    public List<Route> routes() {
        Shape one = new Shape.Record(HomeInfo.class);
        return List.of(
                Route.get(ApiWords.HOMES, "listHomes", "List users' home directories and the nodes that store them")
                        .to(AccessRule.ADMIN)
                        .answers(
                                200,
                                new Shape.ListOf(HomeInfo.class),
                                "the response lists the home directories, sorted by user")
                        .by(this::list),
                Route.get(
                                ONE,
                                "getHome",
                                "Get the location of a home directory. Only administrators can specify another user")
                        .to(AccessRule.USE)
                        .answers(200, one, "the response contains the location of the home directory")
                        .fails(
                                404,
                                "the user does not exist, or you asked about another user and are not an administrator")
                        .by(this::one),
                Route.post(ONE + "/restore", "restoreHome", "Restore a user's home directory from its newest replica")
                        .to(AccessRule.USE)
                        .answers(200, one, "the home directory was restored on the node that stored the replica")
                        .fails(
                                404,
                                "the user does not exist, or you asked about another user and are not an administrator")
                        .fails(
                                409,
                                "the home directory was not restored: either no replica exists,"
                                        + " or the node that stores the original is still reachable")
                        .by(this::restore),
                Route.post(ONE + "/move", "moveHome", "Move a user's home directory to another node")
                        .to(AccessRule.ADMIN)
                        .takes(HomeMoveRequest.class)
                        .answers(
                                202,
                                one,
                                "the move has started; to check the progress, request the home directory's location")
                        .fails(404, "the node or the user does not exist")
                        .fails(409, "the home directory cannot be moved right now")
                        .fails(503, "the destination node is not responding")
                        .by(this::move));
    }

    private Answer list(ApiCall apiCall) throws IOException, InterruptedException {
        if (own.isEmpty()) return ApiCall.json(200, new Items<>(List.of()));
        Replicas.All copies = replicas.all();
        return ApiCall.json(
                200,
                new Items<>(own.orElseThrow().book().entries().entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(home -> with(
                                HomeInfo.at(
                                        home.getKey().value(),
                                        home.getValue().node().value()),
                                copies))
                        .toList()));
    }

    private Answer one(ApiCall apiCall) throws IOException, InterruptedException {
        Owner user = ownOrAsAdmin(apiCall);
        return ApiCall.json(200, own.isEmpty() ? HomeInfo.at(user.value(), null) : with(info(user), replicas.all()));
    }

    private Owner ownOrAsAdmin(ApiCall apiCall) throws IOException, InterruptedException {
        Owner user = user(apiCall);
        if (!apiCall.asker().user().equals(user) && !apiCall.asker().isAdmin())
            throw apiCall.refuse(404, "home directory not found; see " + ApiWords.ME + " for your user name");
        mustBeKnown(apiCall, user);
        return user;
    }

    private HomeInfo with(HomeInfo home, Replicas.All all) {
        Owner user = Owner.parse(home.user());
        List<HomeReplicaInfo> copies = infos(all.kept().getOrDefault(user, List.of()));
        HomeInfo whole = home.with(
                Optional.ofNullable(home.node()).flatMap(node -> silentSince(new NodeName(node), copies)), copies);
        return Optional.ofNullable(all.returned().get(user))
                .map(one -> whole.returned(one.from().value(), one.folder()))
                .orElse(whole);
    }

    /// Of a machine that was forgotten, or was silent before this one began, it is known that it answered when the last
    /// copy was made.
    private Optional<Instant> silentSince(NodeName node, List<HomeReplicaInfo> copies) {
        if (!isSilent(node)) return Optional.empty();
        return Optional.ofNullable(views.current().others().get(node))
                .flatMap(OtherNode::silentSince)
                .or(() -> copies.stream().findFirst().map(HomeReplicaInfo::at));
    }

    private boolean isSilent(NodeName node) {
        View view = views.current();
        OtherNode other = view.others().get(node);
        return other == null ? !view.knows(node) : other.state() == OtherNode.State.UNREACHABLE;
    }

    private static List<HomeReplicaInfo> infos(List<Replicas.Kept> copies) {
        return copies.stream()
                .map(kept -> new HomeReplicaInfo(
                        kept.node().value(),
                        kept.replica().at(),
                        kept.replica().missing().isEmpty()
                                ? null
                                : kept.replica().missing()))
                .toList();
    }

    private Answer restore(ApiCall apiCall) throws IOException, InterruptedException {
        Owner user = ownOrAsAdmin(apiCall);
        HomeDesk.Answer<Replicas.Kept> answer = replicas.restore(user);
        audit.note(Entry.of(
                        What.HOME_RESTORE,
                        apiCall.asker().user(),
                        answer instanceof HomeDesk.Answer.Refused<Replicas.Kept>(var why) ? why : Entry.OK)
                .with("owner", user)
                .asked(apiCall.head()));
        return switch (answer) {
            case HomeDesk.Answer.Refused<Replicas.Kept>(var why) -> throw apiCall.refuse(409, why);
            case HomeDesk.Answer.Done<Replicas.Kept>(var kept) ->
                ApiCall.json(
                        200,
                        HomeInfo.at(user.value(), kept.node().value()).with(Optional.empty(), infos(List.of(kept))));
        };
    }

    /// Who was removed may have left files.
    private void mustBeKnown(ApiCall apiCall, Owner user) throws IOException, InterruptedException {
        if (user instanceof UserId person && people.test(person)
                || apiCall.asker().user().equals(user)) return;
        if (own.isEmpty() || own.orElseThrow().book().entry(user).isEmpty()) throw UnknownNames.noUser(apiCall, user);
    }

    private HomeInfo info(Owner user) throws IOException, InterruptedException {
        Optional<HomeLocations.Entry> home = own.orElseThrow().book().entry(user);
        Optional<Move> move = Optional.empty();
        Optional<NodeName> to = Optional.ofNullable(asked(user))
                .or(() -> home.map(HomeLocations.Entry::node))
                .filter(node -> !isSilent(node));
        try {
            if (to.isPresent()) move = nodes.at(to.get()).api(HomeDesk.class).latest(user);
        } catch (IOException silent) {
            // how far it is can't be told now; where the home is, can
        }
        String node = home.map(entry -> entry.node().value()).orElse(null);
        return move.map(known -> info(known, node)).orElseGet(() -> HomeInfo.at(user.value(), node));
    }

    private static HomeInfo info(Move move, @Nullable String node) {
        return new HomeInfo(
                move.user().value(),
                node,
                move.from().map(NodeName::value).orElse(null),
                move.to().value(),
                move.state().name().toLowerCase(Locale.ROOT),
                move.bytes(),
                move.why().isEmpty() ? null : move.why(),
                move.since(),
                null,
                null,
                null,
                null);
    }

    private Answer move(ApiCall apiCall) throws IOException, InterruptedException {
        if (own.isEmpty())
            throw apiCall.refuse(409, "home directories do not need to be moved, because all nodes share them");
        Owner user = user(apiCall);
        mustBeKnown(apiCall, user);
        HomeMoveRequest wanted = apiCall.body(HomeMoveRequest.class);
        NodeName to = node(apiCall, wanted);
        boolean files = wanted.files() == null || wanted.files();
        HomeDesk.Answer<Move> answer;
        try {
            answer = nodes.at(to).api(HomeDesk.class).fetch(user, files);
        } catch (IOException silent) {
            throw apiCall.refuse(
                    503, to + " is not responding; try again when the node is back up (" + silent.getMessage() + ")");
        }
        audit.note(Entry.of(
                        What.HOME_MOVE,
                        apiCall.asker().user(),
                        answer instanceof HomeDesk.Answer.Refused<Move>(var why) ? why : Entry.OK)
                .with("owner", user)
                .with("node", to)
                .with("files", files)
                .asked(apiCall.head()));
        return switch (answer) {
            case HomeDesk.Answer.Refused<Move>(var why) -> throw apiCall.refuse(409, why);
            case HomeDesk.Answer.Done<Move>(var move) -> {
                remember(user, to);
                yield ApiCall.json(
                        202, info(move, move.from().map(NodeName::value).orElse(null)));
            }
        };
    }

    private NodeName node(ApiCall apiCall, HomeMoveRequest wanted) {
        String to = wanted.to();
        if (to == null) throw apiCall.refuse(400, "to: the name of the destination node is required");
        View view = views.current();
        return UnknownNames.node(view, to).orElseThrow(() -> apiCall.refuse(404, UnknownNames.noNode(view)));
    }

    private static Owner user(ApiCall apiCall) {
        try {
            return Owner.parse(apiCall.name("user"));
        } catch (IllegalArgumentException unfit) {
            throw apiCall.refuse(404, "invalid user name");
        }
    }

    private void remember(Owner user, NodeName to) {
        synchronized (asked) {
            asked.remove(user);
            asked.put(user, to);
            if (asked.size() > MOVES_KNOWN)
                asked.remove(asked.keySet().iterator().next());
        }
    }

    private @Nullable NodeName asked(Owner user) {
        synchronized (asked) {
            return asked.get(user);
        }
    }
}
