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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.AlertSource;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.file.LockFile;
import org.carrel.base.http.Feed;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.MetadataStore;
import org.carrel.cluster.ServiceStatus;
import org.carrel.cluster.SharingAnswer;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.SessionCounts;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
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
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionObservation;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Launcher;
import org.carrel.launch.Signal;
import org.carrel.launch.StartupFiles;
import org.carrel.session.Homes;
import org.carrel.session.Progress;
import org.carrel.session.ProgressFeed;
import org.carrel.session.Reservations;
import org.carrel.session.Sessions;
import org.carrel.session.StartResult;
import org.carrel.session.WarmSessionTarget;
import org.carrel.session.WeeklyHours;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission;
import org.carrel.session.agent.background.BackgroundQueue;
import org.carrel.session.agent.monitor.GuestMonitor;
import org.carrel.session.agent.monitor.HungFileAlerts;
import org.carrel.session.agent.monitor.LogRotation;
import org.carrel.session.agent.monitor.MemoryAlerts;
import org.carrel.session.agent.monitor.OrphanWorkloads;
import org.carrel.session.agent.monitor.SessionMonitor;
import org.carrel.session.agent.monitor.WorkingCopyMonitor;
import org.carrel.session.agent.permissions.AccessRightsMonitor;
import org.carrel.session.agent.permissions.SessionApps;
import org.carrel.session.agent.permissions.SessionSharing;
import org.carrel.session.agent.start.ReadinessWait;
import org.carrel.session.agent.start.SessionReserver;
import org.carrel.session.agent.start.SessionStartup;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.AgentEventLoop;
import org.carrel.session.agent.state.AgentSettings;
import org.carrel.session.agent.state.AppSamples;
import org.carrel.session.agent.state.DiskSpaceCheck;
import org.carrel.session.agent.state.SessionRuntime;
import org.carrel.session.agent.steps.LaunchExtensions;
import org.carrel.session.agent.steps.VariablesStep;
import org.carrel.session.agent.stop.WrittenFileStore;
import org.carrel.session.agent.storage.MetadataFile;
import org.carrel.session.agent.storage.RotatingLog;
import org.carrel.session.agent.storage.SessionJournal;
import org.carrel.session.agent.warm.ForkParentSupervisor;
import org.carrel.session.agent.warm.WarmSessionSupervisor;
import org.carrel.session.kind.KindDriver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the sessions of one node, and makes all decisions about them. When the agent opens, it reconnects to the
/// sessions that are already running. When the agent closes, the sessions keep running.
public final class Agent implements Sessions, Reservations, Views, Admission, MetadataStore, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Agent.class);

    private final AppCatalog appCatalog;
    private final AgentContext agentContext;
    private final AppSamples startTimes;
    private final MetadataFile metadata;
    private final ViewPublisher viewPublisher;
    private final AgentEventLoop eventLoop;
    private final EffectRunner effectRunner;
    private final SessionMonitor sessionMonitor;
    private final GuestMonitor guests;
    private final BackgroundQueue background;
    private final LogRotation rotation;
    private final WorkingCopyMonitor workingCopies;
    private final SessionReserver newSessions;
    private final NodeDrain drain;
    private final SessionApps sessionApps;
    private final SessionAccess sessionAccess;
    private final SessionSharing sessionSharing;
    private final OrphanWorkloads orphans;
    private final ServiceSupervisor services;
    private final ForkParentSupervisor parentSupervisor;
    private final WarmSessionSupervisor warmSupervisor;
    private final FileChannel lock;
    private final long epoch;
    private final Instant startedAt;
    private final List<Session> adoptedJobs;

    /// @param launchers the launchers in order of preference. Each app uses the first launcher that supports it.
    ///     The agent does not close the launchers
    /// @throws IOException if the state or run directory is unusable or is in use by another agent
    public static Agent open(
            AgentSettings settings,
            AppCatalog appCatalog,
            List<Launcher> launchers,
            List<KindDriver> kinds,
            InstantSource time)
            throws IOException {
        return open(
                settings,
                appCatalog,
                launchers,
                kinds,
                time,
                LaunchExtensions.NONE,
                UserStatuses.NONE,
                new BackgroundQueue());
    }

    public static Agent open(
            AgentSettings settings,
            AppCatalog appCatalog,
            List<Launcher> launchers,
            List<KindDriver> kinds,
            InstantSource time,
            LaunchExtensions extensions,
            UserStatuses users,
            BackgroundQueue background)
            throws IOException {
        return open(
                settings,
                appCatalog,
                launchers,
                kinds,
                time,
                extensions,
                users,
                background,
                AgentContext.Failpoint.NONE);
    }

    static Agent open(
            AgentSettings settings,
            AppCatalog appCatalog,
            List<Launcher> launchers,
            List<KindDriver> kinds,
            InstantSource time,
            LaunchExtensions extensions,
            UserStatuses users,
            BackgroundQueue background,
            AgentContext.Failpoint failpoint)
            throws IOException {
        Files.createDirectories(settings.stateDirectory());
        Files.createDirectories(settings.runDirectory());
        FileChannel lock = lock(settings.stateDirectory());
        try {
            return new Agent(
                    settings.withinCapOf(launchers),
                    appCatalog,
                    launchers,
                    kinds,
                    time,
                    extensions,
                    users,
                    background,
                    failpoint,
                    lock);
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
            LaunchExtensions extensions,
            UserStatuses users,
            BackgroundQueue background,
            AgentContext.Failpoint failpoint,
            FileChannel lock)
            throws IOException {
        long startNanos = System.nanoTime();
        this.appCatalog = appCatalog;
        this.lock = lock;
        this.viewPublisher = new ViewPublisher();
        this.startTimes = AppSamples.open(settings.stateDirectory().resolve("usual-starts"));
        this.metadata = MetadataFile.open(settings.stateDirectory());
        Map<KindId, KindDriver> byId = new LinkedHashMap<>();
        kinds.forEach(kind -> byId.put(kind.id(), kind));
        SessionJournal journal = SessionJournal.open(settings.stateDirectory());
        List<Launcher> all = new ArrayList<>(launchers);
        all.add(new SeatLauncher());
        this.agentContext = new AgentContext(
                settings,
                time,
                List.copyOf(all),
                Map.copyOf(byId),
                journal,
                new DiskSpaceCheck(settings.node(), settings.stateDirectory(), settings.diskReserveBytes()),
                new FileTimeouts(),
                new ConcurrentHashMap<>(),
                new ConcurrentHashMap<>(),
                new ConcurrentHashMap<>(),
                this::sendEvent);
        Instant now = time.instant();
        this.startedAt = now;
        this.epoch = agentContext.journal().incrementEpoch(agentContext.disk()::recordFailure);
        SessionAdoption adoption = new SessionAdoption(agentContext, users);
        NodeRules rules = settings.rules();
        List<NodeState.Adopted> adopted = adoption.adopt();
        this.adoptedJobs = adopted.stream()
                .map(NodeState.Adopted::session)
                .filter(session -> session.purpose().runsAtMostOnce())
                .toList();
        NodeState.Step start = NodeDrain.restore(agentContext, NodeState.adopting(rules, epoch, adopted, now), now);
        this.orphans = new OrphanWorkloads(agentContext, adoption.orphans());
        this.parentSupervisor = new ForkParentSupervisor(agentContext, viewPublisher, appCatalog);
        this.warmSupervisor = new WarmSessionSupervisor(agentContext, viewPublisher, appCatalog, parentSupervisor);
        this.effectRunner = new EffectRunner(
                agentContext,
                startTimes,
                threads -> new ReadinessWait(agentContext, viewPublisher, threads, failpoint),
                threads -> new SessionStartup(
                        agentContext,
                        users,
                        viewPublisher,
                        appCatalog,
                        threads,
                        parentSupervisor,
                        extensions,
                        failpoint));
        this.eventLoop = new AgentEventLoop(
                start.next(), time, viewPublisher, effectRunner::execute, state -> facts(state, now));
        this.guests = new GuestMonitor(agentContext);
        this.sessionApps = new SessionApps(agentContext, viewPublisher, appCatalog);
        this.sessionSharing = new SessionSharing(agentContext, users, viewPublisher, sessionApps, eventLoop);
        AccessRightsMonitor rights =
                new AccessRightsMonitor(users, viewPublisher, sessionApps, eventLoop, sessionSharing, time);
        this.sessionMonitor = new SessionMonitor(agentContext, viewPublisher, appCatalog, eventLoop, guests, rights);
        this.drain = new NodeDrain(agentContext, viewPublisher, eventLoop);
        this.newSessions = new SessionReserver(
                agentContext,
                users,
                viewPublisher,
                appCatalog,
                sessionApps,
                eventLoop,
                guests,
                sessionMonitor,
                warmSupervisor);
        this.sessionAccess = new SessionAccess(agentContext, users, viewPublisher, sessionApps, rights, newSessions);
        eventLoop.open(start.effects());
        this.rotation = new LogRotation(agentContext, viewPublisher);
        sessionMonitor.open();
        this.background = background;
        background.countIn(sessionMonitor.meter());
        rotation.open();
        this.workingCopies = new WorkingCopyMonitor(agentContext, viewPublisher, appCatalog);
        workingCopies.open();
        this.services = new ServiceSupervisor(
                this,
                metadata,
                appCatalog,
                settings.labels(),
                settings.stateDirectory().resolve("services"));
        services.open();
        parentSupervisor.open(new SupervisorNode());
        log.info(
                "agent started node={} epoch={} sessions={} took_ms={}",
                settings.node(),
                epoch,
                start.next().live(),
                (System.nanoTime() - startNanos) / 1_000_000);
    }

    /// Returns the live session with this key, or reserves a new session and starts it in the background.
    ///
    /// Use this method only for sessions that are tied to this node, such as service replicas. Users' sessions must
    /// go through placement, which ensures that the cluster has only one session per key.
    /// @param requestId the idempotency key; repeating a request with the same ID returns the same result
    public StartResult start(SessionKey key, RequestId requestId) throws InterruptedException {
        return newSessions.start(key, requestId);
    }

    @Override
    public Optional<NodeAnswer> answer(PlacementCall call) throws InterruptedException {
        return newSessions.answer(call);
    }

    /// A session that has ended while Carrel was stopped gets an end time that is not before this time.
    public Instant startedAt() {
        return startedAt;
    }

    /// Returns the jobs as they were found at startup. After a long downtime, an ended job appears in no view.
    public List<Session> adoptedJobs() {
        return adoptedJobs;
    }

    @Override
    public long epoch() {
        return epoch;
    }

    @Override
    public Feed<Progress> watch(SessionId id) {
        return new ProgressFeed(viewPublisher.follow(), id);
    }

    @Override
    public Optional<Session> stop(SessionId id, End reason) throws InterruptedException {
        if (reason.equals(NodeEvent.Retire.EVICTED)) {
            eventLoop.request(new NodeEvent.Retire(id, reason));
            return viewPublisher.current().session(id);
        }
        Optional<Session> session = sessionFrom(eventLoop.request(new NodeEvent.Stop(id, reason)));
        // The caller will not repeat a confirmed request, so it must survive a crash.
        session.filter(it -> it.purpose().runsAtMostOnce()).ifPresent(agentContext.queuedJobs()::cancel);
        session.map(Session::state)
                .filter(SessionState::isLive)
                .ifPresent(state -> agentContext.recordStop(
                        id, state instanceof SessionState.Draining draining ? draining.because() : reason));
        return session;
    }

    @Override
    public Optional<Session> extend(SessionId id, Owner by) throws InterruptedException {
        Optional<Session> session = sessionFrom(eventLoop.request(new NodeEvent.Extend(id, by)));
        Optional<SessionRuntime> runtime = session.flatMap(known -> agentContext.runtimeOf(known.id()));
        runtime.ifPresent(known -> known.recordInput(agentContext.now()));
        return session;
    }

    @Override
    public SharingAnswer share(SessionId id, UserId by, SharingChange change) throws InterruptedException {
        return sessionSharing.change(id, by, change);
    }

    /// Stops sessions without giving them time to exit, because they would harm other users in the meantime.
    public void kill(Set<SessionId> ids, End reason) throws InterruptedException {
        // The reason must precede the kill, or the exit would count as a crash. A busy disk can delay the event
        // loop, so the sessions are frozen first.
        for (SessionId id : ids) signal(id, Signal.STOP);
        try {
            for (SessionId id : ids) eventLoop.request(new NodeEvent.Stop(id, reason));
        } finally {
            for (SessionId id : ids) signal(id, Signal.KILL);
        }
        // Writing the reason to disk comes last, because a session would stay frozen if Carrel failed meanwhile.
        for (SessionId id : ids) stop(id, reason);
    }

    private void signal(SessionId id, Signal signal) {
        Optional<Handle> handle = agentContext.handleOf(id);
        try {
            if (handle.isPresent()) agentContext.launcherOf(id).signal(handle.get(), signal);
        } catch (IOException e) {
            log.warn("could not send signal signal={} session={} cause={}", signal, id, e.toString());
        }
    }

    public BackgroundQueue background() {
        return background;
    }

    public WrittenFileStore writtenFiles() {
        return WrittenFileStore.of(agentContext.settings());
    }

    /// See `Node.changedOriginals`.
    public List<String> changedOriginals(AppId app) {
        return workingCopies.changedOriginals(app);
    }

    @Override
    public List<String> log(SessionId id, int lines) {
        if (current().session(id).isEmpty()) return List.of();
        try {
            return agentContext.logOf(id).tail(lines);
        } catch (IOException e) {
            log.warn("could not read session log session={} cause={}", id, e.toString());
            return List.of("(could not read the session log: " + e.getMessage() + ")");
        }
    }

    RotatingLog logFile(SessionId id) {
        return agentContext.logOf(id);
    }

    @Override
    public Optional<Duration> typicalStartTime(SessionKey key) {
        return AppSamples.median(startTimes.of(key.app())).map(Duration::ofMillis);
    }

    /// Drains or undrains this node. Existing sessions keep running. The drain state persists across restarts.
    public void drain(boolean on) throws InterruptedException {
        drain.set(on);
    }

    /// Adds a listener that runs after each undrain, before the caller gets the response.
    public void onUndrain(Runnable listener) {
        drain.onUndrain(listener);
    }

    @Override
    public Metadata change(Metadata.Change change) throws IOException {
        Metadata before = metadata.current();
        Metadata now = metadata.change(change);
        if (now.equals(before)) return now;
        services.forgetUnwanted();
        eventLoop.refresh();
        return now;
    }

    /// Returns the status of a service on this node. See `Node.service`.
    public ServiceStatus service(AppId app, long from) {
        return services.check(app, from);
    }

    /// Replaces a session's access token file, if the session has such a file. See `Node.accessToken`.
    public void updateAccessToken(SessionId id, String token) throws IOException {
        Optional<StartupFiles> files =
                agentContext.handleOf(id).flatMap(handle -> agentContext.capability(handle, StartupFiles.class));
        if (files.isPresent() && files.get().hasFile(id, VariablesStep.ACCESS_TOKEN))
            files.get().replaceFile(id, VariablesStep.ACCESS_TOKEN, token);
    }

    @Override
    public View current() {
        return viewPublisher.current();
    }

    @Override
    public Feed<View> follow() {
        return viewPublisher.follow();
    }

    @Override
    public Feed<View> followSessions() {
        return viewPublisher.followSessions();
    }

    @Override
    public Feed<View> follow(Owner owner) {
        return viewPublisher.follow(owner);
    }

    /// Returns the measurements of a session that the usage ledger needs. Never blocks.
    public SessionObservation observation(SessionId id) {
        return agentContext.runtimeOf(id).map(SessionRuntime::observation).orElse(SessionObservation.NOTHING);
    }

    /// Returns whose home directories a running session may use, regardless of its app's current settings. For a
    /// session on another node, the result is empty unless the app has left the catalog.
    public Set<Owner> homesOf(SessionKey key) {
        return sessionApps.homesOf(key);
    }

    /// Returns the app directories that this node's live sessions were started from.
    public Set<Path> appDirectoriesInUse() {
        return agentContext.runtimes().values().stream()
                .map(SessionRuntime::record)
                .filter(record -> record.progress().endedAt().isEmpty())
                .flatMap(record -> record.settings().directory().stream())
                .map(Path::of)
                .collect(Collectors.toSet());
    }

    @Override
    public Verdict admit(AccessRequest accessRequest) {
        return sessionAccess.admit(accessRequest);
    }

    /// Returns the ready sessions whose workloads fork a process for each connection.
    public List<ForkingSession> forkingSessions() {
        return ForkingSession.findAll(agentContext, viewPublisher);
    }

    /// Stops extending the idle timeout for users who have no weekly hours left.
    public void enforce(WeeklyHours hours) {
        sessionMonitor.follow(hours);
    }

    /// Starts the jobs that were still queued when Carrel stopped. Call this once the apps and homes are available.
    /// @return false if the caller must try again
    public boolean resumeJobs(Homes homes) throws InterruptedException {
        boolean isDone = true;
        for (Session job : adoptedJobs) isDone &= newSessions.resume(job, homes);
        return isDone;
    }

    /// Starts maintaining warm sessions.
    public void keepWarm(WarmSessionTarget wanted) {
        warmSupervisor.open(new SupervisorNode(), wanted);
    }

    /// Returns the source of this agent's alerts. The alerts report:
    ///
    /// - processes or containers that have no session record
    /// - apps whose forked or warm sessions cannot start
    /// - apps whose sessions run in outdated working copies
    /// - unresponsive file systems
    /// - a lack of memory, and memory limits that are not enforced
    /// - a full disk
    public AlertSource alerts() {
        return () -> Stream.of(
                        orphans,
                        parentSupervisor,
                        warmSupervisor,
                        workingCopies,
                        new HungFileAlerts(agentContext),
                        new MemoryAlerts(agentContext, viewPublisher, appCatalog),
                        sessionMonitor.meter(),
                        background,
                        agentContext.disk())
                .flatMap(all -> all.activeAlerts().stream())
                .toList();
    }

    /// Stops accepting new sessions. Unlike a drain, this state does not persist across restarts.
    public void stopAcceptingSessions() throws InterruptedException {
        drain.stopAcceptingSessions();
    }

    /// Stops accepting new sessions, stops all live sessions, and waits for them to end. Each session follows the
    /// stop procedure of its app kind. The demo uses this method to leave no processes behind.
    /// @return the number of sessions that are still running when the timeout expires
    public int stopAll(End reason, Duration timeout) throws InterruptedException {
        return drain.stopAll(reason, timeout);
    }

    @Override
    public void close() {
        warmSupervisor.close();
        parentSupervisor.close();
        services.close();
        sessionMonitor.close();
        rotation.close();
        workingCopies.close();
        effectRunner.close();
        eventLoop.close();
        sessionApps.save(current().sessions().values());
        viewPublisher.close();
        try {
            lock.close();
        } catch (IOException e) {
            log.warn("could not release the lock on the state directory cause={}", e.toString());
        }
        log.info("agent stopped node={} sessions_left_running={}", name().value(), drain.liveSessionCount());
    }

    /// Starts and stops sessions that have no user, on behalf of `ForkParentSupervisor` and
    /// `WarmSessionSupervisor`.
    private final class SupervisorNode implements ForkParentSupervisor.Node, WarmSessionSupervisor.Node {
        @Override
        public StartResult start(SessionKey key, App app) throws InterruptedException {
            Optional<Message> full = agentContext.disk().findProblem();
            if (full.isPresent()) return new StartResult.Impossible(full.get());
            return newSessions.start(key, app, new RequestId("keeper-" + AgentContext.newId()), Optional.empty());
        }

        @Override
        public void retire(SessionId id, End reason) throws InterruptedException {
            sendEvent(new NodeEvent.Retire(id, reason));
        }

        @Override
        public void stop(SessionId id, End reason) throws InterruptedException {
            Agent.this.stop(id, reason);
        }
    }

    private void sendEvent(NodeEvent event) throws InterruptedException {
        eventLoop.send(event);
    }

    private NodeFacts facts(NodeState state, Instant since) {
        AgentSettings settings = agentContext.settings();
        return new NodeFacts(
                settings.node(),
                settings.version(),
                since,
                settings.capacity(),
                state.load().committed(),
                state.load().overcommit(),
                new SessionCounts(state.inUse(), state.starting(), state.queued(), state.asleep()),
                state.draining(),
                sessionMonitor.reading(),
                settings.isolation(),
                metadata.current(),
                guests.current());
    }

    NodeName name() {
        return agentContext.settings().node();
    }

    private static Optional<Session> sessionFrom(Optional<NodeAnswer> answer) {
        return answer.flatMap(given -> given instanceof NodeAnswer.Current(var session) ? session : Optional.empty());
    }

    private static FileChannel lock(Path stateDirectory) throws IOException {
        return LockFile.tryLock(stateDirectory.resolve("lock"))
                .orElseThrow(() -> new IOException("another Carrel process is using " + stateDirectory
                        + "; stop that process first, or use a different state directory"));
    }
}
