package org.carrel.tools.simulator.state;

import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.MINIMUM_STAY;
import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.NOTHING_LOST;
import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.ONE_WRITER;
import static org.carrel.tools.simulator.state.StateInvariantViolation.require;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.carrel.domain.app.AppId;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.model.HomeCheck.Verdict;
import org.carrel.feature.homes.model.MoveDecision;
import org.carrel.feature.homes.model.MoveLedger;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.model.MoveRequest;
import org.carrel.feature.homes.service.HomeAccess;
import org.carrel.feature.homes.service.MoveHistory;

/// Simulates automatic moves, one at a time. The real `MoveLedger` chooses them under random loads. The steps are
/// those of `Departure` and `Arrival` (ADR 160), and any fault or other action can come between two steps.
final class HomeMoves {
    private static final AppId APP = new AppId("notebook");
    private static final Capacity CAPACITY = new Capacity(new Resources(8000, 8L << 30), 6, 1);
    private static final int MAX_HOMES = 10;

    private final StateSimulationCluster cluster;
    private final HomeTransfers transfers;
    /// Moves have their own generator, so that they do not change the other choices of a history.
    private final SplittableRandom random;
    /// The version of the location with which a node has given a home away.
    private final Map<Place, Long> handedOver = new HashMap<>();

    private Optional<Move> running = Optional.empty();

    private record Place(NodeName node, UserId user) {}

    private enum Step {
        SEND,
        COMMIT,
        INSTALL,
        NOTIFY
    }

    /// A node gets a new `HomeAccess` when it restarts, so `source` and `destination` stand for its processes.
    private final class Move {
        final UserId user;
        final MoveReason reason;
        final MoveLedger ledger;
        final StateSimulationNode leader;
        final StateSimulationNode from;
        final StateSimulationNode to;
        final HomeAccess source;
        final HomeAccess destination;
        Entry location;
        Step next = Step.SEND;
        HomeLabel label = HomeLabel.NONE;
        Set<Integer> files = Set.of();

        Move(UserId user, MoveDecision.Plan plan, StateSimulationNode leader, Entry location) {
            this.user = user;
            this.leader = leader;
            this.location = location;
            reason = plan.reason();
            ledger = leader.homes.ledger;
            from = cluster.node(location.node());
            to = cluster.node(plan.to());
            source = from.homes;
            destination = to.homes;
        }

        boolean isConnected() {
            return from.homes == source && to.homes == destination && from.partition == to.partition;
        }
    }

    HomeMoves(StateSimulationCluster cluster, HomeTransfers transfers, long seed) {
        this.cluster = cluster;
        this.transfers = transfers;
        this.random = new SplittableRandom(~seed);
    }

    /// Takes the next step of the running move, or lets the user request a session at this node.
    void act(StateSimulationNode node, UserId user) throws InterruptedException {
        try {
            if (running.isPresent()) {
                if (!advance(running.get())) abandon();
            } else if (random.nextBoolean()) plan(node, user);
        } catch (IOException failed) {
            cluster.log(node, "sees a move fail: " + failed.getMessage());
            abandon();
        }
    }

    private void plan(StateSimulationNode at, UserId user) throws IOException, InterruptedException {
        List<StateSimulationNode> reachable = cluster.nodes.stream()
                .filter(it -> it.partition == at.partition)
                .toList();
        StateSimulationNode leader = reachable.getFirst();
        Optional<Entry> location = leader.homes.registry.entry(user);
        if (!leader.isGateway
                || location.isEmpty()
                || !reachable.contains(cluster.node(location.get().node()))) return;
        NodeName home = location.get().node();
        boolean isDraining = random.nextInt(3) == 0;
        Map<NodeName, Resources> charges = new HashMap<>();
        for (StateSimulationNode node : reachable)
            if (!isDraining || !node.name.equals(home)) charges.put(node.name, Resources.NONE);
        MoveRequest request = new MoveRequest(
                user,
                new SessionKey(user, APP, SessionKey.DEFAULT_NAME),
                charges,
                isDraining ? Optional.of(MoveReason.DRAINING) : Optional.empty(),
                Duration.ofMinutes(5),
                true);
        Instant now = leader.clock.instant();
        Optional<MoveDecision.Plan> plan = leader.homes.ledger.plan(request, facts(leader, reachable, user, home), now);
        if (plan.isEmpty()) return;
        checkMinimumStay(leader, user, home, plan.get());
        leader.homes.ledger.recordMove(request, home, plan.get(), now);
        Move move = new Move(user, plan.get(), leader, location.get());
        running = Optional.of(move);
        if (!open(move)) abandon();
    }

    private MoveLedger.Facts facts(
            StateSimulationNode leader, List<StateSimulationNode> reachable, UserId user, NodeName home) {
        List<KnownNode> known = new ArrayList<>();
        Map<NodeName, Integer> homes = new HashMap<>();
        Set<NodeName> replicas = new HashSet<>();
        for (StateSimulationNode node : reachable) {
            NodeLoad load = new NodeLoad(CAPACITY, Resources.NONE, random.nextInt(CAPACITY.sessions() + 1), 0, 0);
            known.add(new KnownNode(
                    node.name,
                    KnownNode.Reach.UP,
                    Instant.EPOCH,
                    false,
                    Set.of(APP),
                    Map.of(),
                    load,
                    Optional.of(Set.of())));
            homes.put(node.name, random.nextInt(MAX_HOMES));
            if (transfers.replicaAt(node, user).isPresent()) replicas.add(node.name);
        }
        return new MoveLedger.Facts(
                home, new KnownNodes(known), homes, replicas, Set.of(), leader.homes.lastMove(user, home));
    }

    /// The leader can respect only a move whose record it has received, and only by its own clock.
    private static void checkMinimumStay(
            StateSimulationNode leader, UserId user, NodeName home, MoveDecision.Plan plan) {
        MoveHistory.Completed last = leader.homes.registry.history().all().get(user.value());
        if (last == null || !last.to().equals(home.value()) || plan.reason() == MoveReason.DRAINING) return;
        Duration stay = plan.reason() == MoveReason.FULL ? Duration.ofMinutes(30) : Duration.ofHours(20);
        Instant earliest = last.at().plus(last.reason().equals("manual") ? Duration.ofDays(7) : stay);
        require(
                !leader.clock.instant().isBefore(earliest),
                MINIMUM_STAY,
                () -> leader + " plans " + plan + " for " + user + " too soon after " + last);
    }

    private boolean open(Move move) throws IOException, InterruptedException {
        transfers.refreshLocations(move.from);
        if (!isAt(move.from, move) || !isAt(move.to, move)) return false;
        if (!(transfers.check(move.from, move.user) instanceof Verdict.Good)) return false;
        move.source.close(move.user);
        cluster.log(move.from, "closes the home of " + move.user + " for " + move.to + ": " + move.reason.word());
        return true;
    }

    private static boolean isAt(StateSimulationNode accordingTo, Move move) {
        return accordingTo.homes.registry.entry(move.user).equals(Optional.of(move.location));
    }

    /// @return false if the move has failed
    private boolean advance(Move move) throws IOException, InterruptedException {
        // The source keeps the home closed until its timeout.
        if (move.next.compareTo(Step.INSTALL) < 0 && !move.isConnected()) return random.nextBoolean();
        return switch (move.next) {
            case SEND -> send(move);
            case COMMIT -> commit(move);
            case INSTALL -> install(move);
            case NOTIFY -> finish(move);
        };
    }

    private boolean send(Move move) throws IOException {
        StoredCopy home = move.from.homeDisk.find(move.user, Kind.HOME);
        if (!isAt(move.from, move) || !home.exists() || move.from.isFull()) return false;
        move.label = transfers.advance(move.from, home);
        move.next = Step.COMMIT;
        return transfers.copy(move.from, move.to, move.user, move.label);
    }

    private boolean commit(Move move) throws IOException {
        if (!hasSentReplica(move)) return false;
        move.files = move.from.homeDisk.home(move.user).files();
        move.location = move.source.handOver(move.user, move.location, move.to.name);
        // A full disk leaves the new location only in memory.
        if (!move.from.isFull()) handedOver.put(new Place(move.from.name, move.user), move.location.version());
        cluster.log(move.from, "gives the home of " + move.user + " to " + move.to);
        transfers.demote(move.from, move.user, move.to);
        move.source.reopen(move.user);
        move.next = Step.INSTALL;
        boolean isResponseLost = random.nextInt(5) == 0;
        return !isResponseLost;
    }

    private boolean install(Move move) throws IOException, InterruptedException {
        if (move.to.homes != move.destination) return false;
        move.destination.registry.merge(HomeLocations.EMPTY.with(move.user, move.location));
        if (!isAt(move.to, move) || !hasSentReplica(move)) return false;
        transfers.promote(move.to, move.user);
        require(
                move.to.homeDisk.home(move.user).files().containsAll(move.files),
                NOTHING_LOST,
                () -> "the move of " + move.user + " leaves some of " + HomesSimulation.sorted(move.files) + " behind");
        move.location = move.destination.registry.entry(move.user).orElse(move.location);
        move.next = Step.NOTIFY;
        return true;
    }

    private boolean hasSentReplica(Move move) {
        return transfers
                .replicaAt(move.to, move.user)
                .filter(replica -> replica.label().lineage().equals(move.label.lineage()))
                .isPresent();
    }

    private boolean finish(Move move) throws IOException {
        if (move.to.homes != move.destination) return false;
        if (move.from.partition == move.to.partition)
            move.from.homes.registry.merge(HomeLocations.EMPTY.with(move.user, move.location));
        move.destination.recordMove(move.user, move.location, move.reason);
        move.ledger.recordArrival(move.user);
        cluster.log(move.to, "finishes the move of " + move.user);
        running = Optional.empty();
        return true;
    }

    /// Ends the running move, if there is one.
    void abandon() {
        if (running.isEmpty()) return;
        Move move = running.get();
        running = Optional.empty();
        move.source.reopen(move.user);
        move.ledger.recordFailure(move.user, Message.EMPTY, move.next != Step.SEND, move.leader.clock.instant());
        cluster.log(move.to, "abandons the move of " + move.user + " before the step " + move.next);
    }

    /// A node that has given a home away may write to it only after the home has come back, even after a crash.
    void checkWriter(StateSimulationNode node, UserId user) {
        long version = node.homes.registry.entry(user).map(Entry::version).orElse(Long.MAX_VALUE);
        require(
                version >= handedOver.getOrDefault(new Place(node.name, user), 0L),
                ONE_WRITER,
                () -> node + " writes to the home of " + user + ", which it has given away");
    }

    /// A node with a new or restored disk cannot know which homes it has given away.
    void forgetHandOvers() {
        handedOver.clear();
    }
}
