package org.carrel.tools.simulator;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.base.simulation.InvariantViolation;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Reserved;

/// Checks the invariants of a simulated cluster. The checks use the simulator's own clock and state, so they do not
/// depend on the code under test.
///
/// | Rule | Invariant |
/// |---|---|
/// | P1 | A node's live sessions fit its capacity. |
/// | P2 | A session key has at most one live session per node. |
/// | P3 | A request is granted at most one session, however often the request is delivered. |
/// | P4 | No reservation outlives its timeout. |
/// | P5 | A restarted agent adopts all running workloads. |
/// | P7 | A session key has one live session in the cluster, except after an outage or at the user's request. |
/// | P7 | A gateway that knows of a session starts no duplicate, except at the user's request. |
/// | P7 | The guarantees in `FencingInvariants` always hold. |
/// | P8 | Users receive only their own sessions. |
/// | P15 | The request that has waited longest is served first. |
/// | P16 | No request waits for more than a second while there is free capacity. |
/// | P18 | A canceled request leaves no session behind. |
/// | home | A session that keeps files starts only on the user's home node. |
/// | rest | After a long time without faults, every request has finished or is queued for capacity. |
///
/// `Simulator` checks P11 (determinism) by running a scenario twice.
final class ClusterInvariants {
    private static final long SECOND = 1_000_000;
    private static final long STABLE = 5 * SECOND;
    private static final long TICK = 1 * SECOND;
    private static final long PROPAGATION_TIME = 2 * SECOND;
    /// How long a gateway may act on an old lookup. The gateway first looks up which node holds a session key, and
    /// then sends any reservations within this time.
    private static final long MAX_DECISION_AGE = 4 * SECOND;
    private static final long MAX_UNUSED_TIME = 1_250_000;

    final FencingInvariants fencing;
    private final ClusterSimulation world;
    private final Set<SessionId> seen = new HashSet<>();
    private final Map<SessionId, String> startedBy = new HashMap<>();
    private final Map<String, SessionId> granted = new HashMap<>();
    private final Map<SessionId, Instant> reservedSince = new HashMap<>();
    private final QueueInvariants queue;
    private long lastFaultAt;
    private long changed;

    ClusterInvariants(ClusterSimulation world) {
        this.world = world;
        this.queue = new QueueInvariants(world);
        this.fencing = new FencingInvariants(world);
    }

    /// Returns how long all nodes have been healthy and known to all gateways.
    long stableFor() {
        return world.scheduler.now() - lastFaultAt;
    }

    /// Records the time of a change, such as a drain, that affects which sessions a machine accepts. Gateways learn
    /// of the change at different times.
    void changed() {
        changed = world.scheduler.now();
    }

    // ---- Checks after an agent's steps

    void checkAgent(SimulatedAgent agent) {
        Resources committed = Resources.NONE;
        Set<SessionKey> keys = new HashSet<>();
        int live = 0;
        for (Session session : agent.state().sessions()) {
            if (!session.state().isLive()) continue;
            live++;
            committed = committed.plus(session.demand());
            if (!keys.add(session.key()))
                fail("P2", "two sessions with the key " + session.key() + " are running on " + session.node());
            if (session.state() instanceof Reserved) watchReservation(agent, session);
            if (seen.add(session.id())) onSessionStarted(agent, session);
        }
        Scenario.Machine spec = agent.host.spec;
        if (live > spec.slots() || committed.memoryBytes() > spec.gib() * SimulatedHost.GIB)
            fail(
                    "P1",
                    agent.host.name + " is over capacity: its " + live + " sessions reserve a total of " + committed
                            + ", but its capacity is only " + spec);
    }

    private void watchReservation(SimulatedAgent agent, Session session) {
        Instant since = reservedSince.computeIfAbsent(session.id(), id -> agent.now());
        Duration limit = agent.host.rules().reservationTimeout().plusNanos(TICK * 1000);
        if (agent.now().isAfter(since.plus(limit)))
            fail(
                    "P4",
                    session.id() + " was reserved at " + since + ", and the reservation should have expired before "
                            + agent.now());
    }

    private void onSessionStarted(SimulatedAgent agent, Session session) {
        queue.onSessionStarted(session.key());
        if (world.homeOf(session.key()) instanceof HomeLocation.Local(var home, var _)
                && home.filter(node -> !node.equals(agent.host.name)).isPresent())
            fail(
                    "home",
                    session.key() + " was started on " + agent.host.name + ", but the user's home directory is on "
                            + home.get());
        world.note("begun", agent.host.name, world.scheduler.now(), session);
        if (stableFor() < STABLE
                || world.scheduler.now() - world.users.elsewhere.getOrDefault(session.key(), -STABLE * 100)
                        < STABLE * 12) return;
        for (SimulatedAgent other : world.agents)
            if (other != agent)
                for (Session live : other.state().sessions())
                    if (live.key().equals(session.key()) && live.state().isLive())
                        fail(
                                "P7",
                                session.key() + " was started on node " + agent.host.name + " with the ID "
                                        + session.id() + " while it was already running on node " + other.host.name
                                        + " with the ID " + live.id());
    }

    void reserved(SimulatedAgent agent, PlacementCall.Reserve reserve, NodeAnswer answer) {
        if (!(answer instanceof NodeAnswer.Granted(var session))) {
            if (!(answer instanceof NodeAnswer.Existing)) fencing.refused(agent, reserve);
            return;
        }
        if (startedBy.putIfAbsent(session.id(), reserve.requestId()) == null) {
            checkNoKnownDuplicate(agent, reserve);
            fencing.onStarted(agent, reserve, session);
        }
        String request = agent.host.name + " " + agent.host.epoch + " " + reserve.key() + " " + reserve.requestId();
        SessionId before = granted.putIfAbsent(request, session.id());
        if (before != null && !before.equals(session.id()))
            fail("P3", request + " was granted two sessions: first " + before + ", then " + session.id());
    }

    /// Fails if a gateway reserved a session although it knew of a running session with the same key. The rule
    /// applies even if the running session is on an unreachable node.
    private void checkNoKnownDuplicate(SimulatedAgent agent, PlacementCall.Reserve reserve) {
        if (world.users.elsewhere.containsKey(reserve.key())) return;
        for (SimulatedGateway gateway : world.gateways)
            for (SimulatedStartRequest click : gateway.clicks())
                if (fencing.isReservedBy(click, reserve.token()))
                    for (SimulatedHost other : world.hosts)
                        if (other != agent.host
                                && runs(other, reserve.key())
                                && gateway.knownFor(other, reserve.key()) - fencing.timeInFlight(reserve.token())
                                        > MAX_DECISION_AGE)
                            fail(
                                    "P7",
                                    reserve.key() + " was started on node " + agent.host.name + " by gateway "
                                            + gateway.number
                                            + ", although the gateway knew that the session was already running on node "
                                            + other.name);
    }

    private static boolean runs(SimulatedHost host, SessionKey key) {
        return host.programs.values().stream()
                .anyMatch(program -> program.session().key().equals(key));
    }

    void adopted(SimulatedAgent agent) {
        Set<SessionId> live = new HashSet<>();
        for (Session session : agent.state().sessions()) if (session.state().isLive()) live.add(session.id());
        for (SimulatedHost.Program program : agent.host.programs.values()) {
            SessionId id = program.session().id();
            // A session whose end was being recorded when the agent crashed is no longer live.
            boolean isDone = agent.host.journal.containsKey(id)
                    && agent.host.journal.get(id).endedAt().isPresent();
            if (!live.contains(id) && !isDone)
                fail("P5", id + " is running on " + agent.host.name + ", but the restarted agent did not adopt it");
        }
        for (Session session : agent.state().sessions()) seen.add(session.id());
    }

    // ---- Checks after users' steps

    void placed(SimulatedStartRequest click, Session session) {
        if (!session.key().equals(click.wanted().key()))
            fail(
                    "P8",
                    click.wanted().key() + " was given session " + session.id() + ", which belongs to "
                            + session.key());
    }

    void cancelled(String requestId) {
        long at = world.scheduler.now();
        world.scheduler.scheduleAfter(25 * SECOND, () -> {
            if (stableFor() > world.scheduler.now() - at + STABLE) checkNothingLeft(requestId);
        });
    }

    private void checkNothingLeft(String requestId) {
        for (SimulatedAgent agent : world.agents)
            for (Session session : agent.state().sessions())
                if (session.state().isLive()
                        && requestId.equals(startedBy.get(session.id()))
                        && isUnclaimedByOthers(session.id(), requestId))
                    fail(
                            "P18",
                            "request " + requestId + " was canceled, but session " + session.id() + " is still "
                                    + session.state().word() + " on " + agent.host.name);
    }

    private boolean isUnclaimedByOthers(SessionId id, String requestId) {
        return world.users.given.getOrDefault(id, Set.of()).stream().allMatch(requestId::equals);
    }

    // ---- Periodic checks

    void checkPeriodically() {
        if (isDisturbed()) lastFaultAt = world.scheduler.now();
        boolean hasPropagated = world.scheduler.now() - changed > PROPAGATION_TIME;
        if (world.scenario.network().isReliable() && stableFor() > STABLE && hasPropagated)
            queue.check(MAX_UNUSED_TIME);
        else queue.reset();
    }

    private boolean isDisturbed() {
        if (!world.network.isFullyConnected()) return true;
        for (SimulatedAgent agent : world.agents) if (agent.host.present && !agent.process.isRunning()) return true;
        for (SimulatedGateway gateway : world.gateways)
            if (!gateway.process.isRunning() || !knowsAll(gateway)) return true;
        return false;
    }

    private boolean knowsAll(SimulatedGateway gateway) {
        List<KnownNode> members = gateway.knownNodes().members();
        for (KnownNode knownNode : members)
            if (!knownNode.isUp() || knownNode.keys().isEmpty()) return false;
        return members.size()
                == world.hosts.stream().filter(host -> host.present).count();
    }

    /// Checks that every request has finished or is queued for capacity. Runs at the end of the simulation, after a
    /// period without faults.
    void checkFinalState() {
        for (SimulatedGateway gateway : world.gateways)
            for (SimulatedStartRequest click : gateway.clicks())
                if (click.isOpen() && !(click.stage() instanceof PlacementStage.Queued))
                    fail(
                            "rest",
                            click.wanted().key() + " did not finish by the end of the simulation: it is in stage "
                                    + click.stage() + " on gateway " + gateway.number);
        List<String> pending = new ArrayList<>();
        for (SimulatedAgent agent : world.agents)
            for (Session session : agent.state().sessions())
                if (session.state() instanceof Reserved)
                    pending.add(session.id().value());
        if (pending.size() > 20) fail("rest", "the simulation ended with too many sessions still reserved: " + pending);
    }

    static void fail(String rule, String what) {
        throw new InvariantViolation(rule, what);
    }
}
