package org.carrel.session.agent.monitor;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.carrel.base.Cadence;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.SessionTable;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.AppId;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.idle.IdleDecision;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.StopEffect;
import org.carrel.domain.session.Workload;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.launch.Launcher;
import org.carrel.launch.LocalProcesses.Activity;
import org.carrel.launch.Usage;
import org.carrel.session.WeeklyHours;
import org.carrel.session.agent.permissions.AccessRightsMonitor;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.AgentEventLoop;
import org.carrel.session.agent.state.LaunchSettingsFile;
import org.carrel.session.agent.state.LiveSessions;
import org.carrel.session.agent.state.SessionRuntime;
import org.carrel.session.agent.state.Sleeper;
import org.carrel.session.agent.storage.LastUseFile;
import org.carrel.session.agent.storage.SessionRecord;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.Status;
import org.carrel.session.kind.SafeStart;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Monitors running sessions. Once a second, the monitor checks that each session is alive. At each sample interval, it
/// measures the resource usage and idle time of all sessions in parallel. The monitoring loop runs on one virtual
/// thread.
public final class SessionMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SessionMonitor.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration SAMPLE_TIMEOUT = Duration.ofSeconds(8);
    private static final Duration WARM_CHECK_TIMEOUT = Duration.ofMillis(500);
    /// A sleeping session is measured only in one of this many rounds.
    private static final int ROUNDS_PER_SLEEP_SAMPLE = 6;

    private final AgentContext agentContext;
    private final Views views;
    private final AppCatalog appCatalog;
    private final AgentEventLoop eventLoop;
    private final GuestMonitor guests;
    private final AccessRightsMonitor rights;
    private final MemoryMonitor memory;
    private final SleepMonitor sleep;
    private final UseMeter meter;
    private final NodeGauge gauge = new NodeGauge();
    private final Map<SessionId, UsageHistory> histories = new HashMap<>();
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final Feed<View> updates;
    private final Loop loop;
    private final Cadence cadence = new Cadence();
    private long nextSampleNanos = System.nanoTime();
    private Map<SessionId, Sample> samples = Map.of();
    private LiveSessions live = new LiveSessions(SessionTable.EMPTY);
    private Instant lastSampledAt;
    private long round;
    private volatile MachineReading reading;

    public SessionMonitor(
            AgentContext agentContext,
            Views views,
            AppCatalog appCatalog,
            AgentEventLoop eventLoop,
            GuestMonitor guests,
            AccessRightsMonitor rights) {
        this.rights = rights;
        this.sleep = new SleepMonitor(agentContext);
        this.memory = new MemoryMonitor(agentContext);
        this.agentContext = agentContext;
        this.views = views;
        this.appCatalog = appCatalog;
        this.eventLoop = eventLoop;
        this.guests = guests;
        this.meter = new UseMeter(agentContext, views, eventLoop, sleep);
        this.reading = gauge.read();
        this.lastSampledAt = agentContext.now();
        this.updates = views.followSessions();
        this.loop = Loop.of("agent observer", checkInterval(), this::runRound);
    }

    public void open() {
        meter.open();
        loop.start();
    }

    public UseMeter meter() {
        return meter;
    }

    public void follow(WeeklyHours hours) {
        sleep.follow(hours);
    }

    public MachineReading reading() {
        return reading;
    }

    @Override
    public void close() {
        loop.stop();
        executor.shutdownNow();
        loop.close();
        updates.close();
        sleep.close();
    }

    private Trigger runRound() throws InterruptedException {
        Instant checkedAt = agentContext.now();
        checkSessions();
        boolean isSampleDue = System.nanoTime() >= nextSampleNanos;
        memory.check(live.ready(), checkedAt, isSampleDue);
        if (isSampleDue) {
            nextSampleNanos =
                    System.nanoTime() + nanosUntilSample(agentContext.settings().sampleInterval());
            sample();
            agentContext.retryFailedWrites();
        }
        meter.check(isSampleDue, !hasNoLiveSessions());
        Duration untilSample = Duration.ofNanos(nextSampleNanos - System.nanoTime());
        return untilSample.isPositive() && hasNoLiveSessions()
                ? updates.trigger(untilSample)
                : Trigger.pause(checkInterval());
    }

    private Duration checkInterval() {
        Duration sampleInterval = agentContext.settings().sampleInterval();
        return sampleInterval.compareTo(CHECK_INTERVAL) < 0 ? sampleInterval : CHECK_INTERVAL;
    }

    /// An idle node takes its samples when the other polling threads wake. Samples stay at least half an interval
    /// apart, because the CPU usage over a shorter time would show false peaks.
    private long nanosUntilSample(Duration interval) {
        if (!hasNoLiveSessions()) return interval.toNanos();
        return Math.max(cadence.pause(interval).toNanos(), interval.toNanos() / 2);
    }

    private boolean hasNoLiveSessions() {
        return views.current().sessions().values().stream()
                .noneMatch(session -> session.state().isLive());
    }

    private void checkSessions() throws InterruptedException {
        live = live.updatedTo(views.current().table());
        rights.check(live);
        sleep.wakeOnInput(live.ready());
        for (Session session : live.possiblyEnded(agentContext.launchers()))
            if (session.state() instanceof Ready(var workload)) checkAlive(session, workload);
        for (Session session : live.withParticipants()) updateParticipants(session);
    }

    private void updateParticipants(Session session) throws InterruptedException {
        SessionRuntime runtime = agentContext.runtimes().get(session.id());
        if (runtime == null) return;
        Set<UserId> present = Set.copyOf(runtime.connectedParticipants());
        if (session.sharing().withPresent(present) != session.sharing())
            eventLoop.send(new NodeEvent.Present(session.id(), present));
    }

    /// Checks that the app's warm sessions are alive. Call this method before assigning a warm session to a user,
    /// because a dead session would make the user's request fail. If a check times out, the session counts as
    /// alive.
    public void checkWarmSessions(AppId app) throws InterruptedException {
        List<Callable<Boolean>> checks = new ArrayList<>();
        for (Session session : views.current().table().warm().toList())
            if (session.app().equals(app) && session.state() instanceof Ready(var workload))
                checks.add(() -> {
                    checkAlive(session, workload);
                    return true;
                });
        try {
            executor.invokeAll(checks, WARM_CHECK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            log.debug("skipped checking warm sessions, because the agent is shutting down app={}", app);
        }
    }

    private void checkAlive(Session session, Workload workload) throws InterruptedException {
        Optional<End> end = agentContext.ends().afterReady(session.id(), agentContext.inspect(workload.handle()));
        Optional<EngineWatcher> onEngine = EngineWatcher.of(agentContext, session.id(), workload);
        memory.publish(session);
        if (end.isPresent()) eventLoop.send(new NodeEvent.Gone(session.id(), end.get()));
        else if (onEngine.isPresent()) onEngine.get().check(session);
    }

    private record SampleTarget(
            Session session, Workload workload, SessionRuntime runtime, Optional<EngineWatcher> onEngine) {}

    /// How closely a session is examined in one round.
    private enum Depth {
        /// The previous measurement is used again.
        NONE,
        /// The program is not asked whether it is busy, because its response would bring memory back from swap.
        USAGE,
        FULL
    }

    /// @param pageInNanos see `SleepRules.pageInNanos`
    private record Measurement(
            Depth depth,
            Usage usage,
            long pageInNanos,
            boolean working,
            Optional<Activity> activity,
            Optional<String> project,
            long nanos) {}

    private void sample() throws InterruptedException {
        Instant startedAt = agentContext.now();
        round++;
        List<SampleTarget> targets = new ArrayList<>();
        for (Session session : views.current().sessions().values()) {
            SessionRuntime runtime = agentContext.runtimes().get(session.id());
            if (runtime != null && session.state() instanceof Ready(var workload))
                targets.add(new SampleTarget(
                        session, workload, runtime, EngineWatcher.of(agentContext, session.id(), workload)));
        }
        List<Callable<Measurement>> tasks = new ArrayList<>();
        for (SampleTarget target : targets) {
            Depth depth = depthOf(target);
            tasks.add(() -> measure(target, depth));
        }
        List<Future<Measurement>> answers = executor.invokeAll(tasks, SAMPLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        sleep.startRound(views.current());
        Map<SessionId, Sample> next = new HashMap<>();
        for (int i = 0; i < targets.size(); i++) {
            SessionId id = targets.get(i).session().id();
            Optional<Sample> sample = sample(targets.get(i), answers.get(i));
            sample.or(() -> Optional.ofNullable(samples.get(id))).ifPresent(known -> next.put(id, known));
        }
        histories.keySet().retainAll(next.keySet());
        samples = next;
        lastSampledAt = startedAt;
        reading = gauge.read();
        guests.sample();
        eventLoop.updateSamples(next);
    }

    private Depth depthOf(SampleTarget target) {
        Sample last = samples.get(target.session().id());
        if (target.runtime().sleeper().isEmpty() || last != null && last.verdict() instanceof IdleVerdict.Stop)
            return Depth.FULL;
        // Sleepers take turns, so that no round has to measure all of them.
        boolean hasTurn = (round + target.session().id().hashCode()) % ROUNDS_PER_SLEEP_SAMPLE == 0;
        return last == null || hasTurn ? Depth.USAGE : Depth.NONE;
    }

    private Measurement measure(SampleTarget target, Depth depth) throws IOException {
        if (depth == Depth.NONE)
            return new Measurement(
                    depth, target.runtime().usage().orElseThrow(), 0, false, Optional.empty(), Optional.empty(), 0);
        Optional<Launcher> launcher = agentContext.launcher(target.workload().handle());
        if (launcher.isEmpty()) throw new IOException("this node has no launcher that can monitor the session");
        if (target.onEngine().filter(it -> !it.isConnected()).isPresent())
            throw new IOException("the session is not connected");
        Usage usage = launcher.get().usage(target.workload().handle());
        target.runtime().checkOutdatedIfDue(() -> isOutdated(target.session()));
        if (depth == Depth.FULL) checkSafeStart(target);
        Optional<Sleeper> sleeper = target.runtime().sleeper();
        long pageInNanos = sleeper.isPresent() ? sleeper.get().measure() : 0;
        Optional<Activity> activity = agentContext.activity(target.workload().handle());
        Status status = depth == Depth.FULL ? status(target) : Status.UNKNOWN;
        boolean working =
                status.isWorking() || activity.filter(Activity::working).isPresent();
        Optional<String> project = activity.flatMap(Activity::project).or(status::project);
        return new Measurement(depth, usage, pageInNanos, working, activity, project, System.nanoTime());
    }

    /// RStudio can fall back to a safe start whenever it starts another R.
    private void checkSafeStart(SampleTarget target) {
        KindDriver driver = agentContext.kinds().get(target.session().kind());
        SessionRuntime runtime = target.runtime();
        if (driver == null || driver.startupFiles().isEmpty()) return;
        try {
            runtime.recordSafeStart(SafeStart.reported(agentContext.stateFiles(runtime.record())));
        } catch (IOException e) {
            log.debug(
                    "could not check for a safe start session={} cause={}",
                    target.session().id(),
                    e.toString());
        }
    }

    private boolean isOutdated(Session session) {
        return appCatalog
                .find(session.key())
                .filter(entry -> entry.problem().isEmpty())
                .filter(entry -> new LaunchSettingsFile(agentContext, session.id())
                        .differsFrom(entry.app(), session.spec().chosen()))
                .isPresent();
    }

    private Status status(SampleTarget target) {
        if (!target.session().purpose().servesApp()) return new Status(true, Optional.empty());
        KindDriver driver = agentContext.kinds().get(target.session().kind());
        if (driver == null) return Status.UNKNOWN;
        try {
            SessionRecord record = target.runtime().record();
            return driver.status(record.served(), agentContext.stateFiles(record));
        } catch (IOException e) {
            // The session did not report its activity, so CPU usage alone decides whether it is busy.
            log.debug(
                    "could not check whether a session is busy session={} cause={}",
                    target.session().id(),
                    e.toString());
            return Status.UNKNOWN;
        }
    }

    private Optional<Sample> sample(SampleTarget target, Future<Measurement> answer) throws InterruptedException {
        try {
            return Optional.of(sample(target, answer.get()));
        } catch (ExecutionException | CancellationException e) {
            log.debug(
                    "could not sample session usage session={} cause={}",
                    target.session().id(),
                    e.toString());
            return target.onEngine().isPresent() || !target.session().purpose().servesApp()
                    ? Optional.of(sampleWithoutUsage(target))
                    : Optional.empty();
        }
    }

    /// Describes a session on an engine that cannot be measured. The session may be computing, and its user cannot
    /// reach it, so its idle time stands still. Its maximum lifetime and its time limit still apply.
    private Sample sampleWithoutUsage(SampleTarget target) throws InterruptedException {
        Session session = target.session();
        SessionRuntime runtime = target.runtime();
        Instant now = agentContext.now();
        runtime.pauseIdleTime(nonNegative(Duration.between(lastSampledAt, now)), now);
        Duration age = nonNegative(
                Duration.between(runtime.record().progress().readyAt().orElse(now), now));
        IdleVerdict verdict = IdleDecision.decideWithoutUsage(idlePolicy(target), age, now);
        if (verdict instanceof IdleVerdict.Stop stop)
            eventLoop.send(new NodeEvent.Stop(session.id(), End.Idle.because(reason(session, stop))));
        UsageHistory history = histories.computeIfAbsent(session.id(), _ -> new UsageHistory());
        return new Sample(
                history.cpuPercent(),
                runtime.observation().memoryBytes(),
                history.cpuHistory(),
                history.memoryHistory(),
                runtime.connections(),
                runtime.lastInput(),
                withTimeLimit(target, verdict, now),
                Optional.empty());
    }

    private IdleVerdict withTimeLimit(SampleTarget target, IdleVerdict verdict, Instant now) {
        return target.onEngine()
                .flatMap(EngineWatcher::timeLimit)
                .map(limit -> limit.applyTo(verdict, idlePolicy(target), now))
                .orElse(verdict);
    }

    private Sample sample(SampleTarget target, Measurement measurement) throws InterruptedException {
        Session session = target.session();
        SessionRuntime runtime = target.runtime();
        UsageHistory usageHistory = histories.computeIfAbsent(session.id(), any -> new UsageHistory());
        usageHistory.discount(measurement.pageInNanos());
        if (measurement.depth() == Depth.NONE) usageHistory.repeat();
        else usageHistory.add(measurement.usage(), measurement.nanos());
        runtime.recordUsage(measurement.usage());
        Instant now = agentContext.now();
        measurement
                .activity()
                .flatMap(Activity::lastUse)
                .filter(use -> use.isAfter(runtime.lastInput()) && !use.isAfter(now))
                .ifPresent(runtime::recordInput);
        // The user cannot reach the session while this node lags behind a revision.
        if (appCatalog
                .definition(session.app())
                .filter(app -> app.audience().isUndecided())
                .isPresent()) {
            runtime.pauseIdleTime(nonNegative(Duration.between(lastSampledAt, now)), now);
            runtime.recordOpenPage(now);
        }
        Instant lastInput = runtime.lastInput();
        Instant ready = runtime.record().progress().readyAt().orElse(now);
        Duration sinceInput = nonNegative(Duration.between(lastInput, now));
        boolean runsTerminalCommand = measurement.usage().runsTerminalCommand();
        if (IdleDecision.isBusy(measurement.working(), usageHistory.cpuPercent())
                || runsTerminalCommand && idlePolicy(target).isRestartedByTerminalCommand(sinceInput))
            runtime.recordBusy(now);
        ActivitySignals useSignals = new ActivitySignals(
                nonNegative(Duration.between(ready, now)),
                sinceInput,
                runtime.connections(),
                measurement.working(),
                usageHistory.cpuPercent(),
                nonNegative(Duration.between(runtime.lastBusy(), now)),
                runsTerminalCommand);
        LastUseFile note = new LastUseFile(useSignals.sinceInput(), useSignals.sinceBusy());
        note.write(agentContext.journal().directory(session.id()), runtime.swapSavedIdleTimes(note));
        if (useSignals.connections() > 0) runtime.recordOpenPage(now);
        IdleVerdict byIdleTime = sleep.decide(session, runtime, idlePolicy(target), useSignals, lastInput, now);
        IdleVerdict verdict = drainVerdict(target, useSignals)
                .filter(_ -> !runsTerminalCommand || !idlePolicy(target).countsTerminalCommand(sinceInput))
                .or(() -> visitorLeftVerdict(target, useSignals, now))
                .orElse(byIdleTime);
        // Stop the session only if it is known not to be busy and no input has arrived during this check.
        boolean sure =
                measurement.depth() == Depth.FULL && usageHistory.hasCpuRate() && lastInput.equals(runtime.lastInput());
        if (verdict instanceof IdleVerdict.Stop stop && sure)
            eventLoop.send(new NodeEvent.Stop(
                    session.id(),
                    End.Idle.because(unseenKill(session, lastInput)
                            .map(reason(session, stop)::then)
                            .orElse(reason(session, stop)))));
        return new Sample(
                        usageHistory.cpuPercent(),
                        measurement.usage().pssBytes(),
                        usageHistory.cpuHistory(),
                        usageHistory.memoryHistory(),
                        runtime.connections(),
                        lastInput,
                        withTimeLimit(target, verdict, now),
                        project(session, measurement))
                .with(stopEffect(session, measurement.working()))
                .withSafeStart(runtime.safeStart())
                .withOutdated(runtime.isOutdated());
    }

    /// A sleeping session is not asked, and cannot have opened another project.
    private Optional<String> project(Session session, Measurement measurement) {
        if (measurement.depth() == Depth.FULL) return measurement.project();
        return Optional.ofNullable(samples.get(session.id())).flatMap(Sample::project);
    }

    private static Message reason(Session session, IdleVerdict.Stop stop) {
        return session.job().map(Job::timeLimitMessage).orElse(stop.message());
    }

    private StopEffect stopEffect(Session session, boolean isWorking) {
        if (!suspends(session)) return StopEffect.LOSES;
        return isWorking ? StopEffect.MAY_LOSE : StopEffect.SAVES;
    }

    private boolean suspends(Session session) {
        return appCatalog
                .definition(session.app())
                .filter(app -> app.kind().equals(session.kind())
                        && agentContext.suspensions().suspends(app))
                .isPresent();
    }

    /// Decides whether to suspend a session so that it can resume on another node. Returns a stop verdict if this
    /// node is being drained, the session supports suspension, and the session is not busy.
    private Optional<IdleVerdict> drainVerdict(SampleTarget target, ActivitySignals useSignals) {
        boolean draining = views.current().nodes().stream()
                .anyMatch(node -> node.name().equals(target.session().node()) && node.draining());
        boolean suspends = agentContext.isAttached(target.workload().handle()) || suspends(target.session());
        if (!draining || !suspends || IdleDecision.isBusy(useSignals.working(), useSignals.cpuPercent()))
            return Optional.empty();
        return Optional.of(new IdleVerdict.Stop(Message.of(
                "end.drained",
                "the server is being drained: the session was suspended, and can resume as soon as a server with your"
                        + " files is available")));
    }

    private Optional<IdleVerdict> visitorLeftVerdict(SampleTarget target, ActivitySignals useSignals, Instant now) {
        if (!(target.session().owner() instanceof Visitor)) return Optional.empty();
        Optional<Duration> sincePage =
                target.runtime().lastPage().map(page -> nonNegative(Duration.between(page, now)));
        return IdleDecision.decideForVisitor(target.runtime().wasVisited(), sincePage, idlePolicy(target), useSignals);
    }

    private IdlePolicy idlePolicy(SampleTarget target) {
        return switch (target.session().purpose()) {
            case Job job -> job.idlePolicy();
            case Purpose.ForkParent _ -> target.runtime().record().settings().idle();
            case Purpose.Early _, Purpose.Warm _, Purpose.Shared _, Purpose.ApiProcess _ -> IdlePolicy.NEVER;
            case Purpose.Interactive _, Purpose.Replica _ -> ownersIdlePolicy(target);
        };
    }

    /// If the app has been removed from the catalog, returns the policy that applied last.
    private IdlePolicy ownersIdlePolicy(SampleTarget target) {
        appCatalog
                .find(target.session().app())
                .map(entry -> appCatalog
                        .allowance(entry.app(), target.session().owner())
                        .idle())
                .ifPresent(target.runtime()::recordIdlePolicy);
        return target.runtime().lastIdlePolicy();
    }

    /// Returns a suffix for the stop message if a process was killed while the user was away.
    private static Optional<Message> unseenKill(Session session, Instant lastInput) {
        return session.memoryKill().filter(kill -> kill.at().isAfter(lastInput)).map(kill -> kill.message());
    }

    private static Duration nonNegative(Duration duration) {
        return duration.isNegative() ? Duration.ZERO : duration;
    }
}
