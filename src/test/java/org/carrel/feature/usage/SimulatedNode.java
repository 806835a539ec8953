package org.carrel.feature.usage;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.carrel.cluster.view.SessionTable;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeEffect;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.NodeRules;
import org.carrel.domain.node.NodeState;
import org.carrel.domain.node.NodeState.Adopted;
import org.carrel.domain.quota.Prices;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionObservation;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Workload;
import org.carrel.domain.text.Message;
import org.carrel.feature.usage.model.SessionPeriods;

/// One node of a [SimulatedMonth]. The node uses the agent's real `NodeState`, with a journal and processes that
/// survive a restart of Carrel.
///
/// The simulated launcher records when each process started and ended. The ledger never sees these records, but must
/// agree with them.
final class SimulatedNode {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    static final Set<String> GROUPS = Set.of("stats");

    /// A simulated session process. `gone` is the end time that the launcher recorded. If the process ended while
    /// the agent was down, `unseen` is the time of the last poll.
    static final class Process {
        final Session session;
        final Instant started;
        Optional<Instant> ready = Optional.empty();
        Optional<Instant> gone = Optional.empty();
        Optional<Instant> unseen = Optional.empty();
        Optional<End> end = Optional.empty();
        Instant lastUse;

        Process(Session session, Instant started) {
            this.session = session;
            this.started = started;
            this.lastUse = started;
        }

        boolean isRunning() {
            return gone.isEmpty();
        }
    }

    /// Schedules a task in simulated time.
    interface Scheduler {
        void schedule(Duration delay, Runnable what);
    }

    final NodeName name;
    final Map<SessionId, Process> processes = new HashMap<>();
    private final LedgerStore database;
    private final InstantSource time;
    private final Scheduler scheduler;
    private Optional<NodeState> state = Optional.empty();
    private SessionTable shown = SessionTable.EMPTY;
    private Optional<SessionLedger> ledger = Optional.empty();
    private Optional<LocalLedger> writer = Optional.empty();
    private int epoch;
    private Instant lastPoll = Instant.MIN;

    SimulatedNode(String name, Path directory, InstantSource time, Scheduler scheduler) {
        this.name = new NodeName(name);
        this.database = LedgerStore.file(directory.resolve(name));
        this.time = time;
        this.scheduler = scheduler;
    }

    LedgerStore database() {
        return database;
    }

    SessionLedger ledger() {
        return ledger.orElseThrow();
    }

    /// Returns the ledger's writer, which is a new instance after each restart.
    LocalLedger writer() {
        return writer.orElseThrow();
    }

    boolean isUp() {
        return state.isPresent();
    }

    void start() {
        Instant started = time.instant();
        LocalLedger own = new LocalLedger(database, Duration.ofDays(400), false, time);
        writer = Optional.of(own);
        ledger = Optional.of(
                new SessionLedger(own, this::observed, new SessionPeriods(Prices.NONE, user -> GROUPS), started, time));
        apply(NodeState.adopting(rules(), ++epoch, journal(), started));
    }

    /// Simulates `kill -9`. In-memory state is lost, but session processes keep running.
    void crash() {
        state = Optional.empty();
        ledger = Optional.empty();
        processes.values().stream()
                .filter(Process::isRunning)
                .forEach(process -> process.unseen = Optional.of(lastPoll));
    }

    /// Simulates a power failure, which ends all processes.
    void losePower() {
        if (isUp()) crash();
        processes.values().stream()
                .filter(Process::isRunning)
                .forEach(process -> process.gone = Optional.of(time.instant()));
    }

    Optional<SessionId> startSession(SessionKey key, SessionId id) {
        if (!isUp()) return Optional.empty();
        App app = app(key.app());
        on(new NodeEvent.Start(key, app, id, id.value()));
        return state.orElseThrow().session(id).map(Session::id);
    }

    void use(SessionId id) {
        Process process = processes.get(id);
        if (process != null) process.lastUse = time.instant();
    }

    void stop(SessionId id) {
        if (isUp()) on(new NodeEvent.Stop(id, new End.Stopped("ada")));
    }

    /// Makes the process exit by itself. The agent notices the exit if the agent is running.
    void exit(SessionId id) {
        Process process = processes.get(id);
        if (process == null || !process.isRunning()) return;
        process.gone = Optional.of(time.instant());
        if (isUp()) on(new NodeEvent.Gone(id, new End.Exited(0, List.of())));
    }

    void poll() {
        if (!isUp()) return;
        on(new NodeEvent.Tick());
        lastPoll = time.instant();
    }

    private void on(NodeEvent event) {
        if (isUp()) apply(state.orElseThrow().on(event, time.instant()));
    }

    private void apply(NodeState.Step step) {
        state = Optional.of(step.next());
        step.effects().forEach(this::execute);
        shown = shown.withOnly(state.orElseThrow().sessions());
        ledger.orElseThrow().update(new View(1, shown, Map.of(), List.of()));
        lastPoll = time.instant();
    }

    private void execute(NodeEffect effect) {
        int program = epoch;
        switch (effect) {
            case NodeEffect.Launch(var session, var app) -> {
                processes.put(session.id(), new Process(session, time.instant()));
                after(program, 300, () -> on(new NodeEvent.Launched(session.id(), workload(session.id()))));
            }
            case NodeEffect.Claim(var session, var workload) ->
                after(program, 100, () -> on(new NodeEvent.ProbeSucceeded(session.id())));
            case NodeEffect.Probe(var session, var workload) ->
                after(program, 4_000, () -> on(new NodeEvent.ProbeSucceeded(session.id())));
            case NodeEffect.PersistReady(var session) ->
                processes.get(session.id()).ready = Optional.of(time.instant());
            case NodeEffect.Stop(var session, var workload, var hard) ->
                after(program, 1_700, () -> gone(session.id()));
            case NodeEffect.Clean(var session, var workload) -> clean(session);
            case NodeEffect.Discard(var id, var workload) -> gone(id);
            case NodeEffect.Forget forget -> {}
        }
    }

    private void clean(Session session) {
        Process process = processes.get(session.id());
        if (process != null && session.state() instanceof Ended(var end, var at)) process.end = Optional.of(end);
    }

    private void gone(SessionId id) {
        Process process = processes.get(id);
        if (process.isRunning()) process.gone = Optional.of(time.instant());
        on(new NodeEvent.Gone(id, new End.Stopped("carrel")));
    }

    private void after(int program, long millis, Runnable what) {
        scheduler.schedule(Duration.ofMillis(millis), () -> {
            if (isUp() && program == epoch) what.run();
        });
    }

    /// Returns the sessions to adopt, which are the journal's records updated with the current state of their
    /// processes.
    private List<Adopted> journal() {
        List<Adopted> adopted = new ArrayList<>();
        for (Process process : processes.values()) {
            if (process.end.isPresent()) continue; // The session has been removed or already reported.
            Workload workload = workload(process.session.id());
            Session session = process.session;
            if (!process.isRunning())
                session = session.withState(
                        new Ended(End.Lost.because(Message.plain("its program was gone")), time.instant()));
            else if (process.ready.isPresent()) session = session.withState(new Ready(workload));
            else session = session.withState(new Starting(time.instant().plus(START_TIMEOUT), Optional.of(workload)));
            adopted.add(new Adopted(session, START_TIMEOUT));
            if (process.isRunning()) process.unseen = Optional.empty();
        }
        return adopted;
    }

    private SessionObservation observed(SessionId id) {
        Process process = processes.get(id);
        if (process == null) return SessionObservation.NOTHING;
        Instant until = process.gone.orElse(time.instant());
        long cpu = Duration.between(process.started, until).toMillis() / 4;
        return new SessionObservation(
                Optional.of(process.started), process.ready, process.lastUse, cpu, 512L << 20, "process");
    }

    private static Workload workload(SessionId id) {
        return new Workload(
                new Handle("process", 1, Map.of()), new Endpoint.Unix("/run/" + id + "/s"), OptionalLong.empty());
    }

    private NodeRules rules() {
        return new NodeRules(
                name,
                new Capacity(new Resources(64_000, 256L << 30), 200, 4),
                Duration.ofMinutes(5),
                Duration.ofSeconds(30),
                Duration.ofSeconds(60),
                Duration.ofMinutes(10),
                500,
                Duration.ofSeconds(30),
                List.of());
    }

    private static App app(AppId id) {
        return new App(
                id,
                new KindId("shiny"),
                id.value(),
                "",
                Optional.empty(),
                List.of(),
                Map.of(),
                new Resources(1000, 1L << 30),
                Audience.EVERYBODY,
                IdlePolicy.DEFAULT,
                START_TIMEOUT);
    }
}
