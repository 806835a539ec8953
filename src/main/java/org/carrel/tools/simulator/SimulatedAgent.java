package org.carrel.tools.simulator;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.carrel.base.simulation.SimulatedProcess;
import org.carrel.base.simulation.StatelessRandom;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeEffect;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.node.NodeState;
import org.carrel.domain.placement.KeyLock;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.Workload;
import org.carrel.domain.text.Message;

/// Simulates the agent of one node. The real `NodeState` and `KeyLock` make all decisions. Like the real agent, this
/// class carries out those decisions, writes the journal, and adopts running sessions at startup.
final class SimulatedAgent {
    private static final long TICK = 500_000;
    private static final long PUBLISH = 1_000_000;
    private static final long PUBLISH_CHANGE = 100_000;

    /// The state that a node announces to all other nodes.
    /// @param number the announcement's sequence number within `epoch`. Each restart of the agent begins a new
    ///     epoch
    record Facts(
            int machine,
            long epoch,
            long number,
            boolean draining,
            Set<AppId> apps,
            NodeLoad load,
            Set<SessionKey> keys) {
        boolean isNewerThan(Facts other) {
            return epoch != other.epoch ? epoch > other.epoch : number > other.number;
        }
    }

    final SimulatedHost host;
    final SimulatedProcess process;
    private final ClusterSimulation world;
    private NodeState state;
    private KeyLock keyLock;
    private Instant clockAtStart;
    private long started;
    private long ids;
    private long factsNumber;
    private boolean publishing;

    SimulatedAgent(ClusterSimulation world, SimulatedHost host) {
        this.world = world;
        this.host = host;
        this.process = new SimulatedProcess(world.scheduler);
        this.clockAtStart = host.wallClock(0);
        this.state = NodeState.empty(host.rules(), 0);
        this.keyLock = KeyLock.of(host.name, 0);
    }

    NodeState state() {
        return state;
    }

    Instant now() {
        return host.monotonicClock(clockAtStart, started, world.scheduler.now());
    }

    void start() {
        if (process.isUp()) return;
        process.start();
        started = world.scheduler.now();
        clockAtStart = host.wallClock(started);
        long epoch = ++host.epoch;
        factsNumber = 0;
        keyLock = KeyLock.of(host.name, epoch);
        NodeState.Step step = NodeState.adopting(host.rules(), epoch, adopted(), now());
        state = step.next();
        world.note("agent started", host.name, epoch, "");
        world.invariants.adopted(this);
        step.effects().forEach(this::execute);
        process.scheduleAfter(TICK, this::tick);
        publish();
    }

    void kill() {
        if (!process.isUp()) return;
        process.kill();
        world.note("agent crashed", host.name, host.epoch, "");
    }

    /// Simulates a power failure.
    void reboot() {
        kill();
        host.programs.clear();
    }

    void submit(NodeEvent event) {
        on(event);
    }

    /// @param answer receives the reply
    void receive(PlacementCall call, Consumer<PlacementReply> answer) {
        process.receive(() -> {
            switch (call) {
                case PlacementCall.ForKeyLock(var asked) -> {
                    KeyLock.Step step = keyLock.on(asked, now());
                    keyLock = step.next();
                    answer.accept(new PlacementReply.OfKeyLock(step.answer()));
                }
                case PlacementCall.ForQuota other ->
                    throw new IllegalStateException("unexpected quota call during a placement: " + other);
                case PlacementCall.Query(var ask, var _, var _) -> answer.accept(new PlacementReply.OfAgent(look(ask)));
                case PlacementCall.Reserve reserve -> answer.accept(new PlacementReply.OfAgent(reserve(reserve)));
                case PlacementCall.Withdraw(var withdraw) -> answer.accept(new PlacementReply.OfAgent(on(withdraw)));
            }
        });
    }

    private NodeAnswer look(NodeEvent.Query ask) {
        NodeAnswer answer = on(ask);
        world.invariants.fencing.onQueried(this, ask, answer);
        return answer;
    }

    private NodeAnswer reserve(PlacementCall.Reserve reserve) {
        AppId app = reserve.key().app();
        if (!host.apps.contains(app)) return reserveMissingApp(app, reserve);
        NodeAnswer answer = on(reserve.event(SimulatedApps.of(app), freshId(), Optional.empty()));
        world.invariants.reserved(this, reserve, answer);
        return answer;
    }

    /// Handles a reservation for an app that was removed from this node. If a session with the same key was granted
    /// before the removal, the answer reports that session. The real agent does the same.
    private NodeAnswer reserveMissingApp(AppId app, PlacementCall.Reserve reserve) {
        return state.sessions().stream()
                .filter(session ->
                        session.key().equals(reserve.key()) && session.state().isLive())
                .findFirst()
                .<NodeAnswer>map(NodeAnswer.Existing::new)
                .orElseGet(() ->
                        new NodeAnswer.Impossible(Message.plain("the app " + app + " does not exist on this node")));
    }

    private NodeAnswer on(NodeEvent event) {
        NodeState before = state;
        NodeState.Step step = state.on(event, now());
        state = step.next();
        if (!step.effects().isEmpty() || state.live() != before.live()) {
            world.invariants.checkAgent(this);
            publishSoon();
        }
        step.effects().forEach(this::execute);
        return step.answer();
    }

    private void tick() {
        on(new NodeEvent.Tick());
        world.invariants.checkAgent(this);
        process.scheduleAfter(TICK, this::tick);
    }

    // ---- Announcements

    private void publishSoon() {
        if (publishing) return;
        publishing = true;
        process.scheduleAfter(PUBLISH_CHANGE, this::sendFacts);
    }

    private void publish() {
        sendFacts();
        process.scheduleAfter(PUBLISH, this::publish);
    }

    private void sendFacts() {
        publishing = false;
        Set<SessionKey> keys = state.sessions().stream()
                .filter(session -> session.state().isLive())
                .map(Session::key)
                .collect(Collectors.toSet());
        world.broadcast(new Facts(
                host.number, host.epoch, ++factsNumber, state.draining(), Set.copyOf(host.apps), state.load(), keys));
    }

    // ---- Effects

    private void execute(NodeEffect effect) {
        switch (effect) {
            case NodeEffect.Launch(var session, var app) -> launch(session, app.startTimeout());
            case NodeEffect.Claim(var session, var workload) -> claim(session);
            case NodeEffect.Probe(var session, var workload) -> probe(session);
            case NodeEffect.PersistReady(var session) ->
                process.scheduleAfter(
                        diskDelay(session, 1), () -> updateJournal(session.id(), SimulatedHost.JournalEntry::answered));
            case NodeEffect.Stop(var session, var workload, var hard) -> stop(session, hard);
            case NodeEffect.Clean(var session, var workload) -> {
                End end = session.state() instanceof SessionState.Ended(var how, var at) ? how : lost();
                Instant at = now();
                process.scheduleAfter(
                        diskDelay(session, 2), () -> updateJournal(session.id(), known -> known.ended(end, at)));
            }
            case NodeEffect.Discard(var id, var workload) ->
                process.scheduleAfter(1_000, () -> host.programs.remove(id));
            case NodeEffect.Forget(var id) -> host.journal.remove(id);
        }
    }

    private void launch(Session session, Duration startTimeout) {
        long intent = diskDelay(session, 3);
        long spawn = intent + 5_000 + world.randomFor(session, 4, 100_000);
        long handle = spawn + diskDelay(session, 5);
        SimulatedHost.JournalEntry note =
                new SimulatedHost.JournalEntry(session, startTimeout, false, false, Optional.empty(), Optional.empty());
        process.scheduleAfter(intent, () -> host.journal.put(session.id(), note));
        if (!world.scenario.setup().lasting() && world.randomFor(session, 6, 30) == 0) {
            process.scheduleAfter(
                    spawn,
                    () -> on(new NodeEvent.LaunchFailed(
                            session.id(), new End.Failed(Message.plain("simulated start failure"), List.of()))));
            return;
        }
        process.scheduleAfter(spawn, () -> world.programs.start(host, session));
        process.scheduleAfter(handle, () -> {
            updateJournal(session.id(), SimulatedHost.JournalEntry::launch);
            on(new NodeEvent.Launched(session.id(), workload(session.id())));
        });
    }

    private void claim(Session session) {
        process.scheduleAfter(diskDelay(session, 9), () -> {
            updateJournal(session.id(), known -> known.claimed(session));
            probe(session);
        });
    }

    private void probe(Session session) {
        SimulatedHost.Program program = host.programs.get(session.id());
        if (program == null) {
            process.scheduleAfter(1_000, () -> on(new NodeEvent.Gone(session.id(), lost())));
            return;
        }
        long wait = program.answersAt() - world.scheduler.now();
        long timeout = 20_000_000;
        if (wait > timeout) process.scheduleAfter(timeout, () -> on(new NodeEvent.ProbeFailed(session.id(), lost())));
        else
            process.scheduleAfter(Math.max(1_000, wait), () -> {
                boolean runs = host.programs.containsKey(session.id());
                on(runs ? new NodeEvent.ProbeSucceeded(session.id()) : new NodeEvent.Gone(session.id(), lost()));
            });
    }

    private void stop(Session session, boolean hard) {
        if (session.state() instanceof SessionState.Draining draining)
            updateJournal(session.id(), known -> known.stopping(draining.because()));
        if (!hard && world.randomFor(session, 7, 10) == 0) return; // The workload ignores the signal.
        process.scheduleAfter(20_000 + world.randomFor(session, 8, 500_000), () -> {
            host.programs.remove(session.id());
            on(new NodeEvent.Gone(session.id(), lost()));
        });
    }

    /// Reports that a session's process has exited, after a delay that models the agent's polling.
    void exited(SessionId id) {
        process.scheduleAfter(200_000, () -> on(new NodeEvent.Gone(id, new End.Exited(0, List.of()))));
    }

    private interface Rewrite {
        SimulatedHost.JournalEntry of(SimulatedHost.JournalEntry known);
    }

    private void updateJournal(SessionId id, Rewrite rewrite) {
        SimulatedHost.JournalEntry known = host.journal.get(id);
        if (known != null) host.journal.put(id, rewrite.of(known));
    }

    // ---- Startup

    private List<NodeState.Adopted> adopted() {
        List<NodeState.Adopted> found = new ArrayList<>();
        for (Map.Entry<SessionId, SimulatedHost.JournalEntry> entry : host.journal.entrySet())
            found.add(new NodeState.Adopted(
                    entry.getValue().session().withState(adoptedState(entry.getValue())),
                    entry.getValue().startTimeout()));
        return found;
    }

    /// Determines the state of a session after the agent has restarted. If the journal disagrees with the processes
    /// that are running, the processes take precedence, as in the real agent.
    private SessionState adoptedState(SimulatedHost.JournalEntry note) {
        if (note.endedAt().isPresent())
            return new SessionState.Ended(
                    note.end().orElse(lost()), note.endedAt().get());
        SessionId id = note.session().id();
        if (!host.programs.containsKey(id))
            return new SessionState.Ended(note.end().orElse(lost()), now());
        if (note.end().isPresent())
            return new SessionState.Draining(
                    workload(id), now().plusSeconds(10), note.end().get());
        if (note.ready()) return new SessionState.Ready(workload(id));
        return new SessionState.Starting(now().plus(note.startTimeout()), Optional.of(workload(id)));
    }

    private long diskDelay(Session session, int which) {
        return 500 + world.randomFor(session, 100 + which, world.randomFor(session, 200, 50) == 0 ? 2_000_000 : 15_000);
    }

    private static End lost() {
        return End.Lost.because(Message.plain("the process no longer exists"));
    }

    private static Workload workload(SessionId id) {
        return new Workload(
                new Handle("simulated", 1, Map.of("id", id.value())),
                new Endpoint.Unix("/run/" + id),
                OptionalLong.empty());
    }

    private SessionId freshId() {
        byte[] bytes = new byte[10];
        long bits = StatelessRandom.mix(StatelessRandom.mix(host.number * 1_000L + host.epoch) + ids++);
        for (int i = 0; i < 8; i++) bytes[i] = (byte) (bits >> 8 * i);
        bytes[8] = (byte) host.number;
        bytes[9] = (byte) host.epoch;
        return SessionId.of(bytes);
    }
}
