package org.carrel.feature.homes.web;

import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.api.ApiProtocol;
import org.carrel.api.HomeReplicaInfo;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.service.HomeService;
import org.carrel.feature.homes.service.HomeService.Move;
import org.carrel.feature.homes.service.Replicas;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.NotFoundErrors;
import org.carrel.web.rest.Route;
import org.jspecify.annotations.Nullable;

/// Provides the REST endpoints that locate, move and restore home directories. The list of homes is empty if all nodes
/// share a file system.
public final class HomeResources {

    private static final String HOME_PATH = ApiProtocol.HOMES + "/{user}";
    private static final int MAX_TRACKED_MOVES = 1000;

    private final Optional<HomeService> localHomes;
    private final Replicas replicas;
    private final Preparation preparation;
    private final Nodes nodes;
    private final Views views;
    private final Predicate<UserId> canSignIn;
    private final Audit audit;
    /// The destination of each move that was requested through this node.
    private final Map<Owner, NodeName> moveDestinations = new LinkedHashMap<>();

    public interface Preparation {
        /// Creates the user's home on this node if the user has none, and schedules its replication.
        /// @throws IOException if the home is on another node, or cannot be used
        void prepare(Owner user) throws IOException, InterruptedException;
    }

    public HomeResources(
            Optional<HomeService> localHomes,
            Replicas replicas,
            Preparation preparation,
            Nodes nodes,
            Views views,
            Predicate<UserId> canSignIn,
            Audit audit) {
        this.canSignIn = canSignIn;
        this.localHomes = localHomes;
        this.replicas = replicas;
        this.preparation = preparation;
        this.nodes = nodes;
        this.views = views;
        this.audit = audit;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(ApiProtocol.HOMES, "listHomes", "List users' home directories and the nodes that store them")
                        .requires(AccessRule.ADMIN)
                        .answers(200, HomeList.class, "the response lists the home directories, sorted by user")
                        .handledBy(this::list),
                Route.get(
                                HOME_PATH,
                                "getHome",
                                "Get the location of a home directory. Only administrators can specify another user")
                        .requires(AccessRule.USE)
                        .answers(200, HomeInfo.class, "the response contains the location of the home directory")
                        .fails(
                                404,
                                "the user does not exist, or you asked about another user and are not an administrator")
                        .handledBy(this::get),
                Route.post(
                                HOME_PATH + "/restore",
                                "restoreHome",
                                "Restore a user's home directory from its newest replica")
                        .requires(AccessRule.USE)
                        .answers(
                                200,
                                HomeInfo.class,
                                "the home directory was restored on the node that stored the replica")
                        .fails(
                                404,
                                "the user does not exist, or you asked about another user and are not an administrator")
                        .fails(
                                409,
                                "the home directory was not restored: either no replica exists,"
                                        + " or the node that stores the original is still reachable")
                        .inBatches(1)
                        .handledBy(this::restore),
                Route.post(HOME_PATH + "/move", "moveHome", "Move a user's home directory to another node")
                        .requires(AccessRule.ADMIN)
                        .requestBody(HomeMoveRequest.class)
                        .answers(
                                202,
                                HomeInfo.class,
                                "the move has started; to check the progress, request the home directory's location")
                        .fails(404, "the node or the user does not exist")
                        .fails(409, "the home directory cannot be moved right now")
                        .fails(503, "the destination node is not responding")
                        .handledBy(this::move),
                Route.post(HOME_PATH + "/prepare", "prepareHome", "Prepare a user's home directory for an import")
                        .requires(AccessRule.LOCAL_SOCKET)
                        .parameter("imported", Route.Parameter.Type.TEXT, "the copied directory, for the audit log")
                        .answersNoContent("the home directory exists on this node, and will be replicated")
                        .fails(404, "the user does not exist")
                        .fails(409, "the home directory is on another node, or cannot be used right now")
                        .handledBy(this::prepare));
    }

    private Answer prepare(ApiCall apiCall) throws InterruptedException {
        UserId user = apiCall.pathUser();
        if (!canSignIn.test(user)) throw NotFoundErrors.userNotFound(apiCall, user);
        // The files are already in place, so the entry must not depend on the preparation.
        apiCall.parameter("imported")
                .ifPresent(source -> audit.note(apiCall.auditEntry(EventType.HOME_IMPORT)
                        .with("owner", user)
                        .with("source", source)));
        try {
            preparation.prepare(user);
        } catch (IOException refused) {
            throw apiCall.refuse(409, String.valueOf(refused.getMessage()));
        }
        return Answer.empty(204);
    }

    private Answer list(ApiCall apiCall) throws IOException, InterruptedException {
        if (localHomes.isEmpty()) return ApiCall.json(200, new HomeList(List.of(), List.of()));
        Replicas.Listing copies = replicas.all();
        List<HomeInfo> homes = localHomes.orElseThrow().locations().entries().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(home -> HomeInfo.at(
                        home.getKey().value(), home.getValue().node().value()))
                .map(home -> withReplicas(home, copies))
                .toList();
        return ApiCall.json(200, new HomeList(homes, copies.silent()));
    }

    private Answer get(ApiCall apiCall) throws IOException, InterruptedException {
        Owner user = requireAccessibleUser(apiCall);
        if (localHomes.isEmpty()) return ApiCall.json(200, HomeInfo.at(user.value(), null));
        return ApiCall.json(200, withReplicas(info(user), replicas.of(user)));
    }

    private Owner requireAccessibleUser(ApiCall apiCall) throws IOException, InterruptedException {
        Owner user = user(apiCall);
        if (!apiCall.caller().user().equals(user) && !apiCall.caller().isAdmin())
            throw apiCall.refuse(404, "home directory not found; see " + ApiProtocol.ME + " for your user name");
        requireKnownUser(apiCall, user);
        return user;
    }

    private HomeInfo withReplicas(HomeInfo home, Replicas.Listing all) {
        Owner user = Owner.parse(home.user());
        List<HomeReplicaInfo> copies = infos(all.kept().getOrDefault(user, List.of()));
        Optional<Instant> since =
                Optional.ofNullable(home.node()).flatMap(node -> unreachableSince(new NodeName(node), copies));
        return home.with(since, copies, Optional.ofNullable(all.returned().get(user)));
    }

    /// Returns when a home node became unreachable, or empty if it is reachable.
    ///
    /// The exact time is unknown if the home node was removed, or if it failed before this process started. The
    /// time of the newest replica is then used instead.
    private Optional<Instant> unreachableSince(NodeName node, List<HomeReplicaInfo> copies) {
        if (!isUnreachable(node)) return Optional.empty();
        return Optional.ofNullable(views.current().others().get(node))
                .flatMap(OtherNode::unreachableSince)
                .or(() -> copies.stream().findFirst().map(HomeReplicaInfo::at));
    }

    private boolean isUnreachable(NodeName node) {
        View view = views.current();
        OtherNode other = view.others().get(node);
        return other == null ? !view.hasNode(node) : other.state() == OtherNode.State.UNREACHABLE;
    }

    private static List<HomeReplicaInfo> infos(List<Replicas.LocatedReplica> copies) {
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
        Owner user = requireAccessibleUser(apiCall);
        HomeService.Answer<Replicas.LocatedReplica> answer = replicas.restore(user);
        audit.note(auditEntry(apiCall, EventType.HOME_RESTORE, user, answer).withRequest(apiCall.head()));
        Replicas.LocatedReplica kept = answer.orElseThrow(reason -> apiCall.refuse(409, reason));
        HomeInfo home = HomeInfo.at(user.value(), kept.node().value());
        return ApiCall.json(200, home.with(Optional.empty(), infos(List.of(kept)), Optional.empty()));
    }

    private static Entry auditEntry(ApiCall apiCall, EventType type, Owner user, HomeService.Answer<?> answer) {
        Message outcome =
                answer instanceof HomeService.Answer.Refused<?>(var reason) ? reason : Message.plain(Entry.OK);
        return Entry.of(type, apiCall.caller().user(), outcome).with("owner", user);
    }

    /// Rejects unknown users with status 404. A removed user who still has a home directory counts as known.
    private void requireKnownUser(ApiCall apiCall, Owner user) throws IOException, InterruptedException {
        if (user instanceof UserId person && canSignIn.test(person)
                || apiCall.caller().user().equals(user)) return;
        if (localHomes.isEmpty() || localHomes.orElseThrow().location(user).isEmpty())
            throw NotFoundErrors.userNotFound(apiCall, user);
    }

    private HomeInfo info(Owner user) throws IOException, InterruptedException {
        Optional<HomeLocations.Entry> home = localHomes.orElseThrow().location(user);
        Optional<Move> move = Optional.empty();
        Optional<NodeName> to = Optional.ofNullable(moveDestination(user))
                .or(() -> home.map(HomeLocations.Entry::node))
                .filter(node -> !isUnreachable(node));
        try {
            if (to.isPresent()) move = nodes.at(to.get()).api(HomeService.class).latest(user);
        } catch (IOException unreachable) {
            // The progress of the move is unavailable, but the home's location can still be returned.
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
                move.reason().isEmpty() ? null : move.reason(),
                move.since(),
                null,
                null,
                null,
                null);
    }

    private Answer move(ApiCall apiCall) throws IOException, InterruptedException {
        if (localHomes.isEmpty())
            throw apiCall.refuse(409, "home directories do not need to be moved, because all nodes share them");
        Owner user = user(apiCall);
        requireKnownUser(apiCall, user);
        HomeMoveRequest request = apiCall.body(HomeMoveRequest.class);
        NodeName to = node(apiCall, request);
        boolean files = request.files() == null || request.files();
        HomeService.Answer<Move> answer;
        try {
            answer = nodes.at(to).api(HomeService.class).fetch(user, files);
        } catch (IOException unreachable) {
            throw apiCall.refuse(
                    503,
                    to + " is not responding; try again when the node is back up (" + unreachable.getMessage() + ")");
        }
        audit.note(auditEntry(apiCall, EventType.HOME_MOVE, user, answer)
                .with("node", to)
                .with("files", files)
                .withRequest(apiCall.head()));
        Move move = answer.orElseThrow(reason -> apiCall.refuse(409, reason));
        trackMove(user, to);
        return ApiCall.json(202, info(move, move.from().map(NodeName::value).orElse(null)));
    }

    private NodeName node(ApiCall apiCall, HomeMoveRequest request) {
        String to = request.to();
        if (to == null) throw apiCall.refuse(400, "to: the name of the destination node is required");
        View view = views.current();
        return NotFoundErrors.findNode(view, to)
                .orElseThrow(() -> apiCall.refuse(404, NotFoundErrors.nodeNotFound(view)));
    }

    private static Owner user(ApiCall apiCall) {
        try {
            return Owner.parse(apiCall.pathParameter("user"));
        } catch (IllegalArgumentException invalid) {
            throw apiCall.refuse(404, "invalid user name");
        }
    }

    private void trackMove(Owner user, NodeName to) {
        synchronized (moveDestinations) {
            moveDestinations.remove(user);
            moveDestinations.put(user, to);
            if (moveDestinations.size() > MAX_TRACKED_MOVES)
                moveDestinations.remove(moveDestinations.keySet().iterator().next());
        }
    }

    private @Nullable NodeName moveDestination(Owner user) {
        synchronized (moveDestinations) {
            return moveDestinations.get(user);
        }
    }
}
