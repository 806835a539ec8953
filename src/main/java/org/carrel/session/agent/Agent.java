package org.carrel.session.agent;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.NodeRules;
import org.carrel.domain.node.NodeState;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.session.SessionObservation;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.file.LockFile;
import org.carrel.base.http.Feed;
import org.carrel.base.http.RequestId;
import org.carrel.session.kind.KindDriver;
import org.carrel.launch.Launcher;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.Begun;
import org.carrel.session.access.FrontClient;
import org.carrel.cluster.MetadataStore;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.session.Progress;
import org.carrel.session.ProgressFeed;
import org.carrel.session.Reservations;
import org.carrel.session.ServiceStatus;
import org.carrel.session.SessionExtras;
import org.carrel.session.Sessions;
import org.carrel.session.sharing.SharingAnswer;
import org.carrel.base.Troubles;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewBoard;
import org.carrel.cluster.view.Views;
import org.carrel.session.WarmWanted;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The only authority over one node's sessions. Opening it adopts what runs; closing it leaves workloads running.
public final class Agent implements Sessions, Reservations, Views, Admission, MetadataStore, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Agent.class);

    private final AppCatalog appCatalog;
    private final AgentParts agentParts;
    private final StartTimes usual;
    private final MetadataFile metadata;
    private final ViewBoard board;
    private final Authority authority;
    private final EffectRunner effectRunner;
    private final SessionMonitor sessionMonitor;
    private final GuestMonitor guests;
    private final LogRotation rotation;
    private final NewSessions newSessions;
    private final NodeDrain drain;
    private final SessionAccess sessionAccess;
    private final SessionSharing sessionSharing;
    private final OrphanWorkloads orphans;
    private final ServiceKeeper services;
    private final ParentKeeper parentKeeper;
    private final WarmKeeper warm;
    private final FileChannel lock;
    private final long epoch;

    /// @param launchers the first one that takes an app starts its sessions; not closed with the agent
    /// @throws IOException when the directories can't be used, or another agent uses them
    public static Agent open(
            AgentSettings settings,
            AppCatalog appCatalog,
            List<Launcher> launchers,
            List<KindDriver> kinds,
            InstantSource time)
            throws IOException {
        return open(settings, appCatalog, launchers, kinds, time, SessionExtras.NONE, UserStatuses.NONE);
    }

    /// @param outfit of new sessions
    public static Agent open(
            AgentSettings settings,
            AppCatalog appCatalog,
            List<Launcher> launchers,
            List<KindDriver> kinds,
            InstantSource time,
            SessionExtras sessionExtras,
            UserStatuses users)
            throws IOException {
        return open(settings, appCatalog, launchers, kinds, time, sessionExtras, users, AgentParts.Failpoint.NONE);
    }

    static Agent open(
            AgentSettings settings,
            AppCatalog appCatalog,
            List<Launcher> launchers,
            List<KindDriver> kinds,
            InstantSource time,
            SessionExtras sessionExtras,
            UserStatuses users,
            AgentParts.Failpoint failpoint)
            throws IOException {
        Files.createDirectories(settings.stateDirectory());
        Files.createDirectories(settings.runDirectory());
        FileChannel lock = lock(settings.stateDirectory());
        try {
            return new Agent(settings, appCatalog, launchers, kinds, time, sessionExtras, users, failpoint, lock);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private Agent(
            AgentSettings settings,
            AppCatalog appCatalog,
            List<Launcher> launchers,
            List<KindDriver> kinds,
            InstantSource time,
            SessionExtras sessionExtras,
            UserStatuses users,
            AgentParts.Failpoint failpoint,
            FileChannel lock)
            throws IOException {
        long began = System.nanoTime();
        this.appCatalog = appCatalog;
        this.lock = lock;
        this.board = new ViewBoard();
        this.usual = StartTimes.open(settings.stateDirectory().resolve("usual-starts"));
        this.metadata = MetadataFile.open(settings.stateDirectory());
        Map<KindId, KindDriver> byId = new LinkedHashMap<>();
        kinds.forEach(kind -> byId.put(kind.id(), kind));
        Journal journal = Journal.open(settings.stateDirectory());
        List<Launcher> all = new ArrayList<>(launchers);
        all.add(new SeatLauncher(journal::directory));
        this.agentParts = new AgentParts(
                settings,
                time,
                List.copyOf(all),
                Map.copyOf(byId),
                journal,
                new DiskSpace(settings.node(), settings.stateDirectory(), settings.diskReserveBytes()),
                new FileTimeouts(),
                new ConcurrentHashMap<>(),
                this::tell,
                sessionExtras,
                users,
                failpoint);
        Instant now = time.instant();
        this.epoch = agentParts.journal().raiseEpoch(agentParts.disk()::failed);
        Adoption adoption = new Adoption(agentParts);
        NodeRules rules = settings.rules();
        NodeState.Step start =
                NodeDrain.asBefore(agentParts, NodeState.adopting(rules, epoch, adoption.adopt(), now), now);
        this.orphans = new OrphanWorkloads(agentParts, adoption.orphans());
        this.parentKeeper = new ParentKeeper(agentParts, board, appCatalog);
        this.warm = new WarmKeeper(agentParts, board, appCatalog, parentKeeper);
        this.effectRunner =
                new EffectRunner(agentParts, board, appCatalog, usual, parentKeeper, new GpuVariables(rules.gpus()));
        this.authority = new Authority(start.next(), time, board, effectRunner::carryOut, state -> facts(state, now));
        this.guests = new GuestMonitor(agentParts);
        this.sessionSharing = new SessionSharing(agentParts, board, appCatalog, authority);
        RightsMonitor rights = new RightsMonitor(users, board, appCatalog, authority, sessionSharing);
        this.sessionMonitor = new SessionMonitor(agentParts, board, appCatalog, authority, guests, rights);
        this.drain = new NodeDrain(agentParts, board, authority);
        this.newSessions = new NewSessions(agentParts, board, appCatalog, authority, guests, sessionMonitor, warm);
        this.sessionAccess = new SessionAccess(agentParts, board, appCatalog, rights);
        authority.open(start.effects());
        this.rotation = new LogRotation(agentParts, board);
        sessionMonitor.open();
        rotation.open();
        this.services = new ServiceKeeper(
                this,
                metadata,
                appCatalog,
                settings.labels(),
                settings.stateDirectory().resolve("services"));
        services.open();
        parentKeeper.open(new KeepersNode());
        log.info(
                "agent started node={} epoch={} sessions={} took_ms={}",
                settings.node(),
                epoch,
                start.next().live(),
                (System.nanoTime() - began) / 1_000_000);
    }

    /// Finds the live session of this key, or reserves one; the start then goes on by itself. For sessions of this node
    /// only: those of users begin by a placement, which keeps their key unique in the cluster.
    /// @param once asking again with the same id gives the same answer
    public Begun begin(SessionKey key, RequestId once) throws InterruptedException {
        return newSessions.begin(key, once);
    }

    @Override
    public Optional<NodeAnswer> answer(PlacementCall call) throws InterruptedException {
        return newSessions.answer(call);
    }

    @Override
    public long epoch() {
        return epoch;
    }

    @Override
    public Feed<Progress> watch(SessionId id) {
        return new ProgressFeed(board.follow(), id);
    }

    @Override
    public Optional<Session> stop(SessionId id, End because) throws InterruptedException {
        return now(authority.ask(new NodeEvent.Stop(id, because)));
    }

    @Override
    public Optional<Session> extend(SessionId id, Owner by) throws InterruptedException {
        Optional<Session> session = now(authority.ask(new NodeEvent.Extend(id, by)));
        Optional<SessionRuntime> runtime = session.flatMap(
                known -> Optional.ofNullable(agentParts.runtimes().get(known.id())));
        runtime.ifPresent(known -> known.used(agentParts.time().instant()));
        return session;
    }

    @Override
    public SharingAnswer share(SessionId id, UserId by, SharingChange change) throws InterruptedException {
        return sessionSharing.change(id, by, change);
    }

    public WrittenFileStore writtenFiles() {
        return WrittenFileStore.of(agentParts.settings());
    }

    @Override
    public List<String> log(SessionId id, int lines) {
        if (current().session(id).isEmpty()) return List.of();
        try {
            return agentParts.logOf(id).tail(lines);
        } catch (IOException e) {
            log.warn("could not read session log session={} cause={}", id, e.toString());
            return List.of("(could not read the session log: " + e.getMessage() + ")");
        }
    }

    LogFile logFile(SessionId id) {
        return agentParts.logOf(id);
    }

    @Override
    public Optional<Duration> usualStart(SessionKey key) {
        return usual.of(key.app());
    }

    /// No new sessions, or again some; the present ones go on. Kept over restarts.
    public void drain(boolean on) throws InterruptedException {
        drain.set(on);
    }

    @Override
    public Metadata change(Metadata.Change change) throws IOException {
        Metadata before = metadata.present();
        Metadata now = metadata.change(change);
        if (now.equals(before)) return now;
        services.forgetUnwanted();
        authority.refresh();
        return now;
    }

    /// See `Node.service`.
    public ServiceStatus service(AppId app, long from) {
        return services.look(app, from);
    }

    /// See `Node.accessToken`.
    public void accessToken(SessionId id, String token) throws IOException {
        Optional<Launcher> launcher = Optional.ofNullable(agentParts.runtimes().get(id))
                .flatMap(runtime -> runtime.record().handle())
                .flatMap(agentParts::launcher);
        if (launcher.isPresent() && Files.exists(launcher.get().directory(id).resolve(SessionStart.ACCESS_TOKEN)))
            launcher.get().replaceFile(id, SessionStart.ACCESS_TOKEN, token);
    }

    @Override
    public View current() {
        return board.current();
    }

    @Override
    public Feed<View> follow() {
        return board.follow();
    }

    @Override
    public Feed<View> follow(Owner owner) {
        return board.follow(owner);
    }

    /// What the ledger asks of a session. Never blocks.
    public SessionObservation observed(SessionId id) {
        return Optional.ofNullable(agentParts.runtimes().get(id))
                .map(SessionRuntime::observed)
                .orElse(SessionObservation.NOTHING);
    }

    /// Those of apps in which sessions of this node were begun that haven't ended.
    public Set<Path> directories() {
        return agentParts.runtimes().values().stream()
                .map(SessionRuntime::record)
                .filter(record -> record.endedAt().isEmpty())
                .flatMap(record -> record.directory().stream())
                .map(Path::of)
                .collect(Collectors.toSet());
    }

    @Override
    public Verdict admit(AccessRequest accessRequest) {
        return sessionAccess.admit(accessRequest);
    }

    /// Looks after the processes that workloads fork for single connections, until it is closed.
    /// @param clients for whom they are, by the kernel's number of our end of the connection
    public ChildKeeper keepChildren(Supplier<Map<Long, FrontClient>> clients) {
        ChildKeeper keeper = new ChildKeeper(agentParts, board, appCatalog, clients);
        keeper.open();
        return keeper;
    }

    /// Keeps warm sessions from now on.
    public void keepWarm(WarmWanted wanted) {
        warm.open(new KeepersNode(), wanted);
    }

    /// Workloads that no record explains, apps that were to be forked or kept warm and can't be, files that hang, and a
    /// disk that is full.
    public Troubles troubles() {
        return () -> Stream.of(orphans, parentKeeper, warm, new HungFiles(agentParts), agentParts.disk())
                .flatMap(all -> all.present().stream())
                .toList();
    }

    /// Like a drain, but forgotten by the next start.
    public void takeNoMore() throws InterruptedException {
        drain.takeNoMore();
    }

    /// Takes no new sessions, stops those there are in the manner of their kinds, and waits for their ends: for a demo
    /// that leaves nothing behind.
    /// @return how many still run when the patience is over
    public int stopAll(End because, Duration patience) throws InterruptedException {
        return drain.stopAll(because, patience);
    }

    @Override
    public void close() {
        warm.close();
        parentKeeper.close();
        services.close();
        sessionMonitor.close();
        rotation.close();
        effectRunner.close();
        authority.close();
        board.close();
        try {
            lock.close();
        } catch (IOException e) {
            log.warn("could not release the lock on the state directory cause={}", e.toString());
        }
        log.info("agent stopped node={} sessions_left_running={}", node(), drain.live());
    }

    /// For those who begin sessions that are nobody's.
    private final class KeepersNode implements ParentKeeper.Node, WarmKeeper.Node {
        @Override
        public Begun begin(SessionKey key, App app) throws InterruptedException {
            Optional<String> full = agentParts.disk().obstacle();
            if (full.isPresent()) return new Begun.Impossible(full.get());
            return newSessions.begin(key, app, new RequestId("keeper-" + AgentParts.newId()), Optional.empty());
        }

        @Override
        public void retire(SessionId id, End because) throws InterruptedException {
            tell(new NodeEvent.Retire(id, because));
        }

        @Override
        public void stop(SessionId id, End because) throws InterruptedException {
            Agent.this.stop(id, because);
        }
    }

    private void tell(NodeEvent event) throws InterruptedException {
        authority.tell(event);
    }

    private NodeFacts facts(NodeState state, Instant since) {
        NodeGauge.Reading reading = sessionMonitor.reading();
        AgentSettings settings = agentParts.settings();
        return new NodeFacts(
                settings.node(),
                settings.version(),
                since,
                settings.capacity(),
                state.load().committed(),
                state.inUse(),
                state.starting(),
                state.queued(),
                state.draining(),
                reading.cpuPercent(),
                reading.memoryUsedBytes(),
                reading.memoryTotalBytes(),
                reading.load1(),
                settings.isolation(),
                metadata.present(),
                guests.present());
    }

    NodeName name() {
        return agentParts.settings().node();
    }

    private String node() {
        return name().value();
    }

    private static Optional<Session> now(Optional<NodeAnswer> answer) {
        return answer.flatMap(given -> given instanceof NodeAnswer.Now(var session) ? session : Optional.empty());
    }

    private static FileChannel lock(Path stateDirectory) throws IOException {
        return LockFile.take(stateDirectory.resolve("lock"))
                .orElseThrow(() -> new IOException("another Carrel process is using " + stateDirectory
                        + "; stop that process first, or use a different state directory"));
    }
}
