package org.carrel.tools.simulator;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.simulation.SimulatedProcess;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementEvent;
import org.carrel.domain.placement.PlacementState;
import org.carrel.domain.session.SessionKey;
import org.carrel.tools.simulator.SimulatedAgent.Facts;

/// Simulates one gateway as it places sessions on nodes. This class builds `KnownNodes` from the nodes' announcements,
/// and delivers calls and replies. The real `PlacementState` makes all decisions.
final class SimulatedGateway {
    private static final long POLL_INTERVAL = 200_000;
    private static final Duration SUSPECT = Duration.ofSeconds(3);
    private static final Duration UNREACHABLE = Duration.ofSeconds(6);

    /// What the gateway knows about one node of the cluster.
    /// @param facts the node's latest announcement; empty if only the node's name is known
    /// @param first when the gateway first learned of the node
    /// @param last when the node's latest announcement arrived
    private record MemberInfo(Optional<Facts> facts, Instant first, Instant last) {}

    final int number;
    final SimulatedProcess process;
    private final ClusterSimulation world;
    private final SimulatedHost host;
    private final Map<Integer, MemberInfo> members = new LinkedHashMap<>();
    /// When this gateway learned of each session, by machine index and session key. The times are on the
    /// simulator's clock. If a machine stops announcing a session, the entry is removed.
    private final Map<Integer, Map<SessionKey, Long>> knownSince = new LinkedHashMap<>();
    private final Map<String, SimulatedStartRequest> clicks = new LinkedHashMap<>();
    private KnownNodes knownNodes = new KnownNodes(List.of());
    private Instant clockAtStart;
    private long started;
    private long nextPlacementId;
    private boolean changed;

    SimulatedGateway(ClusterSimulation world, int number, SimulatedHost host) {
        this.world = world;
        this.number = number;
        this.host = host;
        this.process = new SimulatedProcess(world.scheduler);
        this.clockAtStart = host.wallClock(0);
    }

    Instant now() {
        return host.monotonicClock(clockAtStart, started, world.scheduler.now());
    }

    KnownNodes knownNodes() {
        return knownNodes;
    }

    Iterable<SimulatedStartRequest> clicks() {
        return clicks.values();
    }

    void start() {
        if (process.isUp()) return;
        process.start();
        started = world.scheduler.now();
        clockAtStart = host.wallClock(started);
        members.clear();
        knownSince.clear();
        world.note("gateway started", host.name, number, "");
        // A gateway learns the members' names before it receives their state.
        for (SimulatedHost member : world.hosts)
            if (member.present)
                members.put(member.number, new MemberInfo(Optional.empty(), now(), now().minus(SUSPECT)));
        for (SimulatedGateway other : world.gateways)
            if (other != this)
                world.network.send(
                        host.number, other.host.number, () -> other.process.receive(() -> other.sendAllFacts(this)));
        refresh();
        process.scheduleAfter(POLL_INTERVAL, this::poll);
    }

    void kill() {
        if (!process.isUp()) return;
        process.kill();
        world.note("gateway crashed", host.name, number, "");
        List<SimulatedStartRequest> lost = new ArrayList<>(clicks.values());
        clicks.clear();
        lost.forEach(world.users::retryAfterCrash);
    }

    void startRequest(ClusterInput.Start input) {
        process.receive(() -> {
            String placementId = "g" + number + "." + started + "." + nextPlacementId++;
            SimulatedStartRequest click = new SimulatedStartRequest(world, this, input, placementId, knownNodes);
            clicks.put(placementId, click);
            world.note("begin", host.name, input.user(), input.requestId());
            click.start();
        });
    }

    /// Returns how long this gateway has continuously known that the machine has a session with this key.
    long knownFor(SimulatedHost machine, SessionKey key) {
        Long since = knownSince.getOrDefault(machine.number, Map.of()).get(key);
        return since == null ? 0 : world.scheduler.now() - since;
    }

    void remove(SimulatedStartRequest click) {
        clicks.remove(click.placementId);
    }

    void send(SimulatedStartRequest click, PlacementState.Send send) {
        int to = world.numberOf(send.to());
        SimulatedAgent agent = world.agents.get(to);
        world.note("call", host.name, to, send.call());
        world.invariants.fencing.sent(click, send.call());
        world.network.send(
                host.number,
                to,
                () -> agent.receive(send.call(), reply -> {
                    world.note("reply", agent.host.name, number, reply);
                    world.network.send(
                            to,
                            host.number,
                            () -> process.receive(() -> {
                                if (clicks.get(click.placementId) == click)
                                    click.on(new PlacementEvent.ReplyReceived(send.to(), send.call(), reply));
                            }));
                }));
    }

    void receive(Facts facts) {
        process.receive(() -> {
            MemberInfo before = members.get(facts.machine());
            if (before != null
                    && before.facts().isPresent()
                    && !facts.isNewerThan(before.facts().get())) return;
            Map<SessionKey, Long> keys = knownSince.computeIfAbsent(facts.machine(), machine -> new LinkedHashMap<>());
            keys.keySet().retainAll(facts.keys());
            facts.keys().forEach(key -> keys.putIfAbsent(key, world.scheduler.now()));
            Instant first = before == null ? now() : before.first();
            members.put(facts.machine(), new MemberInfo(Optional.of(facts), first, now()));
            changed = true;
        });
    }

    /// Forwards the latest announcement of each node to a gateway that has just started.
    private void sendAllFacts(SimulatedGateway other) {
        for (MemberInfo known : members.values())
            known.facts()
                    .ifPresent(facts ->
                            world.network.send(host.number, other.host.number, () -> other.receiveForwarded(facts)));
    }

    /// Receives a node's announcement that another gateway forwarded. A forwarded announcement does not prove that
    /// the node is reachable.
    private void receiveForwarded(Facts facts) {
        process.receive(() -> {
            MemberInfo before = members.get(facts.machine());
            if (before == null || before.facts().isPresent()) return;
            members.put(facts.machine(), new MemberInfo(Optional.of(facts), before.first(), before.last()));
            changed = true;
        });
    }

    private void poll() {
        for (SimulatedHost member : world.hosts)
            if (member.present && !members.containsKey(member.number)) {
                members.put(member.number, new MemberInfo(Optional.empty(), now(), now()));
                changed = true;
            }
        if (changed || hasReachabilityChanged()) {
            refresh();
            for (SimulatedStartRequest click : List.copyOf(clicks.values()))
                click.on(new PlacementEvent.MembersChanged(knownNodes));
        }
        changed = false;
        process.scheduleAfter(POLL_INTERVAL, this::poll);
    }

    private boolean hasReachabilityChanged() {
        for (KnownNode member : knownNodes.members())
            if (Optional.ofNullable(members.get(world.numberOf(member.name())))
                    .filter(known -> reach(known) != member.reach())
                    .isPresent()) return true;
        return false;
    }

    private KnownNode.Reach reach(MemberInfo known) {
        Duration silence = Duration.between(known.last(), now());
        if (silence.compareTo(UNREACHABLE) > 0) return KnownNode.Reach.UNREACHABLE;
        return silence.compareTo(SUSPECT) >= 0 ? KnownNode.Reach.SUSPECT : KnownNode.Reach.UP;
    }

    private void refresh() {
        knownNodes = new KnownNodes(members.entrySet().stream()
                .map(entry -> member(world.hosts.get(entry.getKey()), entry.getValue()))
                .toList());
    }

    private KnownNode member(SimulatedHost member, MemberInfo known) {
        KnownNode.Reach reach = reach(known);
        return known.facts()
                .map(facts -> new KnownNode(
                        member.name,
                        reach,
                        known.first(),
                        facts.draining(),
                        facts.apps(),
                        Map.of(),
                        facts.load(),
                        Optional.of(facts.keys())))
                .orElseGet(() -> new KnownNode(
                        member.name,
                        reach,
                        known.first(),
                        false,
                        Set.of(),
                        Map.of(),
                        new NodeLoad(new Capacity(Resources.NONE, 0, 1), Resources.NONE, 0, 0, 0),
                        Optional.empty()));
    }
}
