package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.MoveDecision;
import org.carrel.feature.homes.model.MoveLedger;
import org.carrel.feature.homes.model.MoveRequest;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.feature.homes.service.HomeService.Move;
import org.carrel.session.Homes.Advice;

/// Gathers the facts for the `MoveLedger`, and carries out its plans.
public final class LocalMovePlanner implements MovePlanner {
    private static final Duration INVENTORY_TIMEOUT = Duration.ofSeconds(1);

    private final LocalHomes homes;
    private final HomeRegistry registry;
    private final Supplier<KnownNodes> knownNodes;
    private final Views views;
    private final Nodes nodes;
    private final InstantSource time;
    private final MoveLedger ledger = new MoveLedger();

    /// The homes whose move is being requested, so that the destination may not know of it yet.
    private final Set<Owner> requesting = new HashSet<>();

    private Map<NodeName, Integer> homeCounts = Map.of();
    private long countedVersion = -1;

    public LocalMovePlanner(
            LocalHomes homes, Supplier<KnownNodes> knownNodes, Views views, Nodes nodes, InstantSource time) {
        this.homes = homes;
        this.registry = homes.registry();
        this.knownNodes = knownNodes;
        this.views = views;
        this.nodes = nodes;
        this.time = time;
    }

    @Override
    public Outcome plan(MoveRequest request) throws InterruptedException {
        Advice advice = advise(request);
        return new Outcome(advice, registry.entry(request.owner()));
    }

    private Advice advise(MoveRequest request) throws InterruptedException {
        Owner owner = request.owner();
        Optional<NodeName> destination;
        synchronized (this) {
            destination = ledger.follow(request, time.instant());
            if (requesting.contains(owner)) return new Advice.Moving(0);
        }
        if (destination.isPresent()) return follow(request, destination.get());
        Optional<NodeName> home = registry.of(owner);
        // The asking gateway has judged another node, because it did not know of the last move yet.
        if (home.isEmpty()
                || request.homeProblem().isPresent() == request.charges().containsKey(home.get())) return Advice.STAY;
        synchronized (this) {
            if (ledger.plan(request, facts(owner, home.get()), time.instant()).isEmpty())
                return stay(request, home.get());
        }
        List<String> sessions = HomeSessions.describe(homes, views.current(), owner);
        if (sessions.isEmpty()) return start(request, home.get());
        stay(request, home.get());
        return new Advice.Stay(
                Optional.of(Message.of("home.stays-in-use", "stop {sessions} first", String.join(", ", sessions))));
    }

    private synchronized Advice stay(MoveRequest request, NodeName home) {
        ledger.recordStay(request, home, time.instant());
        if (homes.folderNodesOf(request.owner()).contains(home))
            return new Advice.Stay(
                    Optional.of(Message.of("home.stays-for-folder", "only {node} has your group folder", home)));
        return new Advice.Stay(ledger.lastFailure(request.owner()));
    }

    /// The replicas are looked up only if a move is likely. Other starts may come in between, so the ledger decides
    /// again.
    private Advice start(MoveRequest request, NodeName home) throws InterruptedException {
        Owner owner = request.owner();
        Set<NodeName> replicas = replicaNodes(owner);
        MoveDecision.Plan plan;
        synchronized (this) {
            if (ledger.follow(request, time.instant()).isPresent()) return new Advice.Moving(0);
            if (!registry.of(owner).equals(Optional.of(home))) return Advice.STAY;
            Optional<MoveDecision.Plan> planned =
                    ledger.plan(request, facts(owner, home).withReplicas(replicas), time.instant());
            if (planned.isEmpty()) return stay(request, home);
            plan = planned.get();
            ledger.recordMove(request, home, plan, time.instant());
            requesting.add(owner);
        }
        try {
            Answer<Move> answer =
                    nodes.at(plan.to()).api(HomeService.class).fetch(owner, plan.reason(), plan.timeLimit());
            return answer instanceof Answer.Refused<Move>(var reason)
                    ? fail(request, reason, false)
                    : new Advice.Moving(0);
        } catch (IOException unreachable) {
            return fail(request, notResponding(plan.to()), false);
        } finally {
            synchronized (this) {
                requesting.remove(owner);
            }
        }
    }

    private Advice follow(MoveRequest request, NodeName destination) throws InterruptedException {
        Owner owner = request.owner();
        try {
            if (!knownNodes.get().isUp(destination)) return fail(request, notResponding(destination), false);
            HomeService service = nodes.at(destination).api(HomeService.class);
            Optional<Move> move = service.latest(owner);
            if (move.isEmpty()) return fail(request, notResponding(destination), false);
            return switch (move.get().state()) {
                case COPYING -> new Advice.Moving(move.get().percent());
                case FAILED ->
                    fail(request, Message.plain(move.get().reason()), move.get().bytes() > 0);
                case DONE -> {
                    if (!registry.of(owner).equals(Optional.of(destination)))
                        service.location(owner).ifPresent(it -> registry.merge(HomeLocations.EMPTY.with(owner, it)));
                    synchronized (this) {
                        ledger.recordArrival(owner);
                    }
                    yield Advice.STAY;
                }
            };
        } catch (IOException slow) {
            // The move goes on, unless the failure detector soon reports the node.
            return new Advice.Moving(0);
        }
    }

    private synchronized Advice fail(MoveRequest request, Message reason, boolean hasSentFiles) {
        ledger.recordFailure(request.owner(), reason, hasSentFiles, time.instant());
        return registry.of(request.owner()).map(home -> stay(request, home)).orElse(Advice.STAY);
    }

    private static Message notResponding(NodeName node) {
        return Message.of("home.destination-unreachable", "{node} is not responding", node);
    }

    private Set<NodeName> replicaNodes(Owner owner) throws InterruptedException {
        return nodes
                .listedIn(views.current(), INVENTORY_TIMEOUT, ClusterReplicas.about(owner))
                .answers()
                .entrySet()
                .stream()
                .filter(it -> it.getValue().of(owner).isPresent())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private MoveLedger.Facts facts(Owner owner, NodeName home) {
        long version = registry.version();
        if (version != countedVersion) {
            homeCounts = registry.all().entries().values().stream()
                    .collect(Collectors.toMap(HomeLocations.Entry::node, _ -> 1, Integer::sum));
            countedVersion = version;
        }
        return new MoveLedger.Facts(
                home,
                knownNodes.get(),
                homeCounts,
                Set.of(),
                homes.folderNodesOf(owner),
                registry.history().lastMove(owner, home));
    }
}
