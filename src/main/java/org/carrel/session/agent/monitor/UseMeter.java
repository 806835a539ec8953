package org.carrel.session.agent.monitor;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.config.MachineSize;
import org.carrel.domain.idle.SleepRules;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.BackgroundPlan;
import org.carrel.domain.node.ChargePlan;
import org.carrel.domain.node.Estimates;
import org.carrel.domain.node.MeasuredUse;
import org.carrel.domain.node.MeasuredUse.Phase;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.node.NodeState;
import org.carrel.domain.node.Overcommit;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.launch.MemoryControl;
import org.carrel.launch.MemoryRules;
import org.carrel.session.agent.background.BackgroundQueue;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.AgentEventLoop;
import org.carrel.session.agent.state.SessionRuntime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures what the sessions use, reports their charges to the event loop, and puts idle sessions to sleep when the
/// node needs room (docs/adr/0099). This class runs on the thread of `SessionMonitor`, except for its alerts
/// and the methods for `BackgroundQueue`.
public final class UseMeter implements AlertSource, BackgroundQueue.Meter {
    private static final Logger log = LoggerFactory.getLogger(UseMeter.class);
    private static final AlertType PRESSURE = AlertType.warning(
            "memory.pressure",
            "sessions used almost all of their memory in the last ten minutes, so new"
                    + " sessions wait and running ones may lose a process",
            "stop the largest sessions, or add memory, swap space or a node");
    private static final Duration ALERT_RETENTION = Duration.ofMinutes(10);
    /// The sessions of a node that is merely full use less than this, because their charges include a margin.
    private static final int PRESSURE_PERCENT = 95;
    /// A measurement reads every session, so a large node reacts less often to starts and stops while it has room.
    private static final Duration PAUSE_PER_SESSION = Duration.ofMillis(10);
    /// A smaller difference can come from sessions that start or change while they are read.
    private static final long MIN_LEFTOVER_BYTES = 256L << 20;
    private static final int MILLICORES_PER_PERCENT = 10;

    private final AgentContext agentContext;
    private final Views views;
    private final AgentEventLoop eventLoop;
    private final SleepMonitor sleep;
    private final MemoryEstimator estimator;

    private volatile Optional<MemoryControl> control = Optional.empty();
    private volatile long usableBytes;
    private long measuredVersion;
    private long leftoverBytes;
    private long pausedUntilNanos = System.nanoTime();
    private volatile Instant alertUntil = Instant.MIN;

    private record Reading(Session session, SessionRuntime runtime, Optional<Phase> sleepPhase, MemoryUse memory) {}

    UseMeter(AgentContext agentContext, Views views, AgentEventLoop eventLoop, SleepMonitor sleep) {
        this.agentContext = agentContext;
        this.views = views;
        this.eventLoop = eventLoop;
        this.sleep = sleep;
        this.estimator =
                new MemoryEstimator(agentContext.settings().stateDirectory().resolve("typical-memory"));
    }

    /// Takes the first measurement, so that the first request after a restart already meets the right charges.
    void open() {
        try {
            findControl(agentContext.capabilities(MemoryControl.class).stream());
            if (control.isPresent()) measure(control.get());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /// Measures with each usage sample. In between, measures only if a decision may depend on the result.
    void check(boolean isSampleDue, boolean hasSessions) throws InterruptedException {
        // A container engine may have started after Carrel.
        if (control.isEmpty() && isSampleDue)
            findControl(agentContext.runtimes().values().stream()
                    .map(SessionRuntime::record)
                    .filter(it -> it.progress().endedAt().isEmpty()
                            && !it.settings().guarantees().equals(Guarantees.ALL))
                    .flatMap(it -> agentContext.launcherOf(it.id()).capability(MemoryControl.class).stream()));
        if (control.isEmpty()) return;
        boolean hasChanged = views.current().version() != measuredVersion && System.nanoTime() - pausedUntilNanos >= 0;
        if (hasChanged || (hasSessions || leftoverBytes > 0) && (isSampleDue || isTight(control.get())))
            measure(control.get());
    }

    @Override
    public BackgroundPlan.Memory memoryForBackground() {
        long capacity = agentContext.settings().capacity().total().memoryBytes();
        if (usableBytes == 0) {
            MachineSize machine = MachineSize.detect();
            usableBytes =
                    MemoryRules.capBytes(Math.max(capacity, machine.defaultCapacityBytes(true)), machine.memoryBytes());
        }
        NodeState state = eventLoop.state();
        long sessionBytes = control.map(it -> it.cappedUse().residentBytes()).orElseGet(() -> sampledBytes(_ -> true));

        return new BackgroundPlan.Memory(
                usableBytes,
                capacity,
                state.loadWithoutBackground().committed().memoryBytes(),
                Math.max(0, sessionBytes - sampledBytes(Session::isUnclaimed)) + state.guestBytes(),
                control.map(it -> SleepRules.roomBytes(it.swap())).orElse(0L));
    }

    /// A seat has no memory of its own, and an engine's sessions run on other machines.
    private long sampledBytes(Predicate<Session> isCounted) {
        View view = views.current();
        return view.samples().entrySet().stream()
                .filter(it -> view.session(it.getKey()).filter(isCounted).isPresent())
                .filter(it -> agentContext
                        .handleOf(it.getKey())
                        .flatMap(handle -> agentContext.capability(handle, MemoryControl.class))
                        .isPresent())
                .mapToLong(it -> it.getValue().memoryBytes())
                .sum();
    }

    @Override
    public void chargeBackground(long bytes) {
        eventLoop.chargeBackground(bytes);
    }

    private void findControl(Stream<MemoryControl> candidates) {
        if (agentContext.settings().capacity().overcommits())
            control = candidates.filter(MemoryControl::canCap).findFirst();
    }

    private boolean isTight(MemoryControl machine) {
        NodeLoad load = load();
        Resources charged =
                load.committed().plus(load.overcommit().map(Overcommit::warm).orElse(Resources.NONE));
        return load.exceedsCapacity()
                || machine.cappedUse().residentBytes()
                        > charged.memoryBytes() - eventLoop.state().backgroundBytes();
    }

    private void measure(MemoryControl machine) throws InterruptedException {
        View view = views.current();
        measuredVersion = view.version();
        List<Session> live = view.sessions().values().stream()
                .filter(it -> it.state().isLive())
                .toList();
        pausedUntilNanos = System.nanoTime() + live.size() * PAUSE_PER_SESSION.toNanos();
        long cappedBytes = machine.cappedUse().residentBytes();
        List<Reading> readings = live.stream().flatMap(it -> read(it).stream()).toList();
        // Sessions change while they are read, so the lower of two totals counts.
        long unexplained = Math.min(cappedBytes, machine.cappedUse().residentBytes())
                - readings.stream().mapToLong(it -> it.memory().residentBytes()).sum();
        // A stopping session is not read, but is still charged.
        if (live.stream().noneMatch(it -> it.state() instanceof Draining))
            leftoverBytes = unexplained < MIN_LEFTOVER_BYTES ? 0 : unexplained;
        Estimates estimates = learn(live, readings);
        Map<SessionId, Duration> idleTimes = sleep.candidates();
        ChargePlan plan = new ChargePlan(
                readings.stream()
                        .map(it -> describe(it, view, estimates, idleTimes))
                        .toList(),
                SleepRules.roomBytes(machine.swap()));

        Map<SessionId, Resources> charges = new HashMap<>(plan.charges());
        // A ready session that was never measured could be using all that it may.
        for (Session session : live)
            if (session.state() instanceof Ready && !estimator.hasMeasured(session.id()))
                charges.putIfAbsent(session.id(), session.demand());
        eventLoop.request(new NodeEvent.UseMeasured(
                charges,
                new Overcommit(estimates, plan.idleSessions(), plan.reclaimable(), Resources.NONE, leftoverBytes)));

        for (SessionId id : plan.sessionsToSleep(load())) sleep.putToSleep(id);
        // A sleeper that is stopping may already be freeing the memory that users are waiting for.
        if (live.stream().noneMatch(it -> it.sleep().isPresent() && it.state() instanceof Draining))
            crowdOut(plan, view, readings, machine);
        checkPressure(plan.neededBytes() + leftoverBytes);
    }

    private void crowdOut(ChargePlan plan, View view, List<Reading> readings, MemoryControl machine) {
        NodeState state = eventLoop.state();
        Set<SessionId> inTheWay = new HashSet<>(plan.sleepersInTheWay(
                // No session ends because of a build or a run.
                state.loadWithoutBackground(),
                state.reservedCharges(),
                state.waitingCharges(agentContext.now()),
                id -> view.session(id).filter(Session::isExpendable).isPresent()));
        for (Reading it : readings)
            if (inTheWay.contains(it.session().id())
                    && SleepRules.hasRoom(machine.swap())
                    && sleep.pageOutIfGrown(it.runtime(), it.memory()))
                inTheWay.remove(it.session().id());
        sleep.crowdOut(inTheWay);
    }

    /// A stopping session keeps its last charge, because its shrinking memory says nothing about the app.
    private Optional<Reading> read(Session session) {
        SessionRuntime runtime = agentContext.runtimes().get(session.id());
        if (runtime == null || session.state() instanceof Draining) return Optional.empty();
        Optional<Handle> handle = runtime.record().handle();
        Optional<MemoryControl> own = handle.flatMap(it -> agentContext.capability(it, MemoryControl.class));
        if (own.isEmpty()) return Optional.empty();
        // Read the phase first, or a page-out that ends in between would seem to have freed nothing.
        Optional<Phase> phase = runtime.sleeper().map(it -> it.isPagingOut() ? Phase.FALLING_ASLEEP : Phase.ASLEEP);
        try {
            return own.get().memoryUse(handle.orElseThrow()).map(use -> new Reading(session, runtime, phase, use));
        } catch (IOException e) {
            log.debug("could not measure a session's memory session={} cause={}", session.id(), e.toString());
            return Optional.empty();
        }
    }

    private Estimates learn(List<Session> live, List<Reading> readings) {
        for (Reading it : readings)
            if (!it.runtime().record().settings().guarantees().memory())
                estimator.add(
                        it.session(), it.memory().totalBytes(), it.runtime().wasVisited(), agentContext.now());
        estimator.retain(live.stream().map(Session::id).collect(Collectors.toSet()));
        return estimator.estimates();
    }

    private MeasuredUse describe(Reading reading, View view, Estimates estimates, Map<SessionId, Duration> idleTimes) {
        Session session = reading.session();
        Sample sample = view.samples().get(session.id());
        return new MeasuredUse(
                session.id(),
                session.demand(),
                reading.runtime().record().settings().guarantees(),
                reading.memory(),
                estimator.expectedBytes(session, estimates),
                sample == null ? 0 : (int) (sample.cpuPercent() * MILLICORES_PER_PERCENT),
                reading.sleepPhase().orElse(idleTimes.containsKey(session.id()) ? Phase.MAY_SLEEP : Phase.STAYS_AWAKE),
                idleTimes.getOrDefault(session.id(), Duration.ZERO));
    }

    private void checkPressure(long neededBytes) {
        long capacity = agentContext.settings().capacity().total().memoryBytes();
        if (neededBytes <= capacity / 100 * PRESSURE_PERCENT) return;
        if (activeAlerts().isEmpty())
            log.warn(
                    "sessions are using almost all of their memory used_bytes={} capacity_bytes={}",
                    neededBytes,
                    capacity);
        alertUntil = agentContext.now().plus(ALERT_RETENTION);
    }

    @Override
    public List<Alert> activeAlerts() {
        return agentContext.now().isBefore(alertUntil) ? List.of(PRESSURE.with()) : List.of();
    }

    private NodeLoad load() {
        return views.current().nodes().getFirst().load();
    }
}
