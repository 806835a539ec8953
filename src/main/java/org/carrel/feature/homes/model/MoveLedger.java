package org.carrel.feature.homes.model;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;

/// Remembers the starts, moves and failures that the nodes' reports do not show, and feeds them into each
/// `MoveDecision`. Without it, a whole class would move to the node that looked emptiest. The class has no clock and
/// is not thread-safe.
public final class MoveLedger {
    /// How long a start counts on its node, unless the node reports the session earlier.
    static final Duration PROMISE_TIME = Duration.ofSeconds(20);

    /// A class arrives within this time.
    static final Duration LONG_BUSY = Duration.ofMinutes(2);

    private static final Duration MAX_OBSERVATION_GAP = Duration.ofMinutes(15);
    private static final Duration FAILURE_MEMORY = Duration.ofHours(1);
    private static final Duration MAX_DELAY_AFTER_REFUSAL = Duration.ofMinutes(1);
    private static final Duration MAX_DELAY_AFTER_TRANSFER = Duration.ofMinutes(30);

    private final Map<SessionKey, Promise> promises = new HashMap<>();
    private final Map<Owner, Running> running = new HashMap<>();
    private final Map<Owner, Failure> failures = new HashMap<>();
    private final Map<NodeName, Overload> overloads = new HashMap<>();

    private record Promise(Owner owner, NodeName node, Resources charge, Instant at) {}

    private record Running(NodeName from, MoveDecision.Plan plan, Instant askedAt) {}

    /// @param transfers how many of the `count` attempts have sent files
    private record Failure(int count, int transfers, Set<NodeName> destinations, Message reason, Instant retryAt) {}

    private record Overload(Instant since, Instant seenAt) {}

    /// What the cluster knows about one home.
    /// @param homes the number of homes on each node
    /// @param folders the nodes with the user's writable group folders
    public record Facts(
            NodeName home,
            KnownNodes nodes,
            Map<NodeName, Integer> homes,
            Set<NodeName> replicas,
            Set<NodeName> folders,
            Optional<MoveDecision.LastMove> lastMove) {
        public Facts withReplicas(Set<NodeName> holders) {
            return new Facts(home, nodes, homes, holders, folders, lastMove);
        }
    }

    /// Returns the move that the request calls for. The caller then calls `recordMove` or `recordStay`.
    public Optional<MoveDecision.Plan> plan(MoveRequest request, Facts facts, Instant now) {
        forgetOutdated(facts.nodes(), now);
        MoveDecision decision = new MoveDecision(
                request, facts.home(), sites(request, facts), facts.lastMove(), isLongBusy(facts.home(), now));
        if (decision.isOverloaded())
            overloads.merge(facts.home(), new Overload(now, now), (first, _) -> new Overload(first.since(), now));
        else overloads.remove(facts.home());
        Failure failure = failures.get(request.owner());
        boolean isExpected = promises.entrySet().stream()
                .anyMatch(it -> !it.getKey().equals(request.key())
                        && it.getValue().owner().equals(request.owner())
                        && it.getValue().node().equals(facts.home()));
        if (isExpected || facts.folders().contains(facts.home())) return Optional.empty();
        if (failure == null) return decision.plan();
        // A user who can start at once does not wait for a second attempt.
        return decision.plan().filter(plan -> plan.reason() != MoveReason.BUSY && !now.isBefore(failure.retryAt()));
    }

    private List<MoveDecision.Site> sites(MoveRequest request, Facts facts) {
        Map<NodeName, NodeLoad> loads = new HashMap<>();
        for (KnownNode node : facts.nodes().members())
            if (request.charges().containsKey(node.name())) loads.put(node.name(), node.load());
        promises.forEach((key, promise) -> {
            if (!key.equals(request.key()))
                loads.computeIfPresent(promise.node(), (_, it) -> it.plus(promise.charge()));
        });
        Map<NodeName, Integer> homes = new HashMap<>(facts.homes());
        for (Running move : running.values()) {
            homes.merge(move.from(), -1, Integer::sum);
            homes.merge(move.plan().to(), 1, Integer::sum);
        }
        Set<NodeName> failed = Optional.ofNullable(failures.get(request.owner()))
                .map(Failure::destinations)
                .orElse(Set.of());
        return loads.entrySet().stream()
                .map(it -> new MoveDecision.Site(
                        it.getKey(),
                        it.getValue(),
                        request.charges().getOrDefault(it.getKey(), Resources.NONE),
                        homes.getOrDefault(it.getKey(), 0),
                        facts.replicas().contains(it.getKey()),
                        facts.folders().contains(it.getKey()),
                        failed.contains(it.getKey())))
                .toList();
    }

    private boolean isLongBusy(NodeName node, Instant now) {
        Overload overload = overloads.get(node);
        return overload != null && !now.isBefore(overload.since().plus(LONG_BUSY));
    }

    private void forgetOutdated(KnownNodes nodes, Instant now) {
        promises.entrySet()
                .removeIf(it -> now.isAfter(it.getValue().at().plus(PROMISE_TIME))
                        || nodes.member(it.getValue().node())
                                .flatMap(KnownNode::keys)
                                .filter(keys -> keys.contains(it.getKey()))
                                .isPresent());
        running.values().removeIf(move -> now.isAfter(move.askedAt().plus(PROMISE_TIME)));
        failures.values().removeIf(failure -> now.isAfter(failure.retryAt().plus(FAILURE_MEMORY)));
        overloads.values().removeIf(overload -> now.isAfter(overload.seenAt().plus(MAX_OBSERVATION_GAP)));
    }

    /// Records that the session starts on the home's node, if that node can run it.
    public void recordStay(MoveRequest request, NodeName home, Instant now) {
        Resources charge = request.charges().get(home);
        if (charge != null) promises.put(request.key(), new Promise(request.owner(), home, charge, now));
    }

    public void recordMove(MoveRequest request, NodeName from, MoveDecision.Plan plan, Instant now) {
        running.put(request.owner(), new Running(from, plan, now));
        recordStay(request, plan.to(), now);
    }

    /// Returns the destination of the home's running move, and keeps counting the session there.
    public Optional<NodeName> follow(MoveRequest request, Instant now) {
        Running move = running.get(request.owner());
        if (move == null) return Optional.empty();
        recordMove(request, move.from(), move.plan(), now);
        return Optional.of(move.plan().to());
    }

    public void recordArrival(Owner owner) {
        running.remove(owner);
        failures.remove(owner);
    }

    /// The delay doubles with each failure.
    /// @param hasSentFiles whether the attempt was costly
    public void recordFailure(Owner owner, Message reason, boolean hasSentFiles, Instant now) {
        Running move = running.remove(owner);
        if (move == null) return;
        promises.values().removeIf(promise -> promise.owner().equals(owner));
        Failure last = failures.getOrDefault(owner, new Failure(0, 0, Set.of(), reason, now));
        Set<NodeName> destinations = new HashSet<>(last.destinations());
        destinations.add(move.plan().to());
        Duration delay = Duration.ofSeconds(
                hasSentFiles ? 5L << Math.min(last.transfers(), 10) : 1L << Math.min(last.count(), 10));
        Duration maxDelay = hasSentFiles ? MAX_DELAY_AFTER_TRANSFER : MAX_DELAY_AFTER_REFUSAL;
        Instant retryAt = now.plus(delay.compareTo(maxDelay) < 0 ? delay : maxDelay);
        failures.put(
                owner,
                new Failure(
                        last.count() + 1, last.transfers() + (hasSentFiles ? 1 : 0), destinations, reason, retryAt));
    }

    public Optional<Message> lastFailure(Owner owner) {
        return Optional.ofNullable(failures.get(owner)).map(Failure::reason);
    }
}
