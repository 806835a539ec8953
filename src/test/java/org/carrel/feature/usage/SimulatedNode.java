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
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Workload;
import org.carrel.domain.quota.Prices;
import org.carrel.domain.session.SessionObservation;
import org.carrel.feature.usage.model.SessionPeriods;
import org.carrel.cluster.view.SessionTable;
import org.carrel.cluster.view.View;

/// One machine of a simulated month: the very `NodeState` that decides in an agent, a journal that outlives the
/// program, and processes that outlive it too. Its launcher keeps a record of its own, of when it started each
/// process and when that was gone: what the ledger must agree with, and never sees.
final class SimulatedNode {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    static final Set<String> GROUPS = Set.of("stats");

    /// @param gone   by the launcher's record
    /// @param unseen while it ended, nobody looked: since the last look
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

        boolean runs() {
            return gone.isEmpty();
        }
    }

    /// Sooner or later the month carries it out.
    interface Later {
        void in(Duration delay, Runnable what);
    }

    final NodeName name;
    final Map<SessionId, Process> processes = new HashMap<>();
    private final Books books;
    private final InstantSource time;
    private final Later later;
    private Optional<NodeState> state = Optional.empty();
    private SessionTable shown = SessionTable.EMPTY;
    private Optional<SessionLedger> ledger = Optional.empty();
    private Optional<LocalBooks> writing = Optional.empty();
    private int epoch;
    private Instant lastLook = Instant.MIN;

    SimulatedNode(String name, Path directory, InstantSource time, Later later) {
        this.name = new NodeName(name);
        this.books = Books.file(directory.resolve(name));
        this.time = time;
        this.later = later;
    }

    Books books() {
        return books;
    }

    SessionLedger ledger() {
        return ledger.orElseThrow();
    }

    /// Others in each life of the program.
    LocalBooks writing() {
        return writing.orElseThrow();
    }

    boolean isUp() {
        return state.isPresent();
    }

    void start() {
        Instant began = time.instant();
        LocalBooks own = new LocalBooks(books, Duration.ofDays(400), false, time);
        writing = Optional.of(own);
        ledger = Optional.of(
                new SessionLedger(own, this::observed, new SessionPeriods(Prices.NONE, user -> GROUPS), began, time));
        take(NodeState.adopting(rules(), ++epoch, journal(), began));
    }

    /// As by `kill -9`: what was only in memory is gone, processes go on.
    void crash() {
        state = Optional.empty();
        ledger = Optional.empty();
        processes.values().stream().filter(Process::runs).forEach(process -> process.unseen = Optional.of(lastLook));
    }

    /// The power goes: no process is left.
    void die() {
        if (isUp()) crash();
        processes.values().stream()
                .filter(Process::runs)
                .forEach(process -> process.gone = Optional.of(time.instant()));
    }

    Optional<SessionId> begin(SessionKey key, SessionId id) {
        if (!isUp()) return Optional.empty();
        App app = app(key.app());
        on(new NodeEvent.Begin(key, app, id, id.value()));
        return state.orElseThrow().session(id).map(Session::id);
    }

    void use(SessionId id) {
        Process process = processes.get(id);
        if (process != null) process.lastUse = time.instant();
    }

    void stop(SessionId id) {
        if (isUp()) on(new NodeEvent.Stop(id, new End.Stopped("ada")));
    }

    /// By itself. Its agent notices when it is there.
    void exit(SessionId id) {
        Process process = processes.get(id);
        if (process == null || !process.runs()) return;
        process.gone = Optional.of(time.instant());
        if (isUp()) on(new NodeEvent.Gone(id, new End.Exited(0, List.of())));
    }

    void look() {
        if (!isUp()) return;
        on(new NodeEvent.Tick());
        lastLook = time.instant();
    }

    private void on(NodeEvent event) {
        if (isUp()) take(state.orElseThrow().on(event, time.instant()));
    }

    private void take(NodeState.Step step) {
        state = Optional.of(step.next());
        step.effects().forEach(this::carryOut);
        shown = shown.withOnly(state.orElseThrow().sessions());
        ledger.orElseThrow().look(new View(1, shown, Map.of(), List.of()));
        lastLook = time.instant();
    }

    private void carryOut(NodeEffect effect) {
        int program = epoch;
        switch (effect) {
            case NodeEffect.Launch(var session, var app) -> {
                processes.put(session.id(), new Process(session, time.instant()));
                after(program, 300, () -> on(new NodeEvent.Launched(session.id(), workload(session.id()))));
            }
            case NodeEffect.Claim(var session, var workload) ->
                after(program, 100, () -> on(new NodeEvent.Answered(session.id())));
            case NodeEffect.Probe(var session, var workload) ->
                after(program, 4_000, () -> on(new NodeEvent.Answered(session.id())));
            case NodeEffect.Keep(var session) -> processes.get(session.id()).ready = Optional.of(time.instant());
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
        if (process.runs()) process.gone = Optional.of(time.instant());
        on(new NodeEvent.Gone(id, new End.Stopped("carrel")));
    }

    private void after(int program, long millis, Runnable what) {
        later.in(Duration.ofMillis(millis), () -> {
            if (isUp() && program == epoch) what.run();
        });
    }

    /// What adoption finds: the journal's records, each with a look at its process.
    private List<Adopted> journal() {
        List<Adopted> adopted = new ArrayList<>();
        for (Process process : processes.values()) {
            if (process.end.isPresent()) continue; // forgotten by now, or told of before
            Workload workload = workload(process.session.id());
            Session session = process.session;
            if (!process.runs()) session = session.in(new Ended(new End.Lost("its program was gone"), time.instant()));
            else if (process.ready.isPresent()) session = session.in(new Ready(workload));
            else session = session.in(new Starting(time.instant().plus(START_TIMEOUT), Optional.of(workload)));
            adopted.add(new Adopted(session, START_TIMEOUT));
            if (process.runs()) process.unseen = Optional.empty();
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
                Duration.ofSeconds(30));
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
