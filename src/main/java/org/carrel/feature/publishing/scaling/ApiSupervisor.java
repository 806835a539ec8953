package org.carrel.feature.publishing.scaling;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.node.RestartBackoff;
import org.carrel.domain.session.End;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.session.StartResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the right number of processes of one API running, and backs off when they fail. Only the coordinator's thread
/// uses an instance.
final class ApiSupervisor {
    private static final Logger log = LoggerFactory.getLogger(ApiSupervisor.class);

    /// After fewer failures, the next attempt is at most two seconds away, so callers wait for it.
    private static final int FAILURES_BEFORE_REFUSING = 3;

    private final ApiProcessControl control;
    private Demand demand;
    private String fingerprint = "";
    private Optional<Future<StartResult>> pendingStart = Optional.empty();

    /// The processes whose end would be a new failure.
    private final Set<SessionId> watched = new HashSet<>();

    private Optional<Failures> failures = Optional.empty();
    private boolean hasProcesses;
    private int wanted;

    /// @param count the number of consecutive failures
    /// @param isFull whether the last one was a lack of capacity
    private record Failures(int count, Instant retryAt, Message cause, boolean isFull) {}

    ApiSupervisor(ApiProcessControl control, Demand demand) {
        this.control = control;
        this.demand = demand;
    }

    /// Takes the result of a finished start. Call this method before reading the view for `step`, or that view
    /// could lack the new process.
    void collectStart(LiveApi api, Instant now) {
        if (pendingStart.filter(Future::isDone).isEmpty()) return;
        Future<StartResult> start = pendingStart.orElseThrow();
        pendingStart = Optional.empty();
        StartResult result = start.state() == Future.State.SUCCESS
                ? start.resultNow()
                : new StartResult.Impossible(Message.plain(start.exceptionNow().toString()));
        switch (result) {
            case StartResult.Granted(var session) -> onPlaced(session);
            case StartResult.Existing(var session) -> onPlaced(session);
            case StartResult.Full(var shortage, var _) -> fail(api, shortage, true, now);
            case StartResult.Impossible(var reason) -> fail(api, reason, false, now);
            case StartResult.Draining() -> fail(api, Message.plain("all nodes are being drained"), false, now);
            case StartResult.Waiting _, StartResult.Limited _ ->
                fail(api, Message.plain("a session limit was reached"), false, now);
        }
    }

    private void onPlaced(Session session) {
        watched.add(session.id());
        failures = failures.filter(it -> !it.isFull());
    }

    /// @param sessions the API's running and recently ended processes
    /// @param processes those that are live and reachable
    /// @return the processes to retire
    Set<SessionId> step(
            LiveApi api, List<Session> sessions, List<ApiProcess> processes, Demand.Load load, Instant now) {
        if (!api.fingerprint().equals(fingerprint)) failures = Optional.empty();
        fingerprint = api.fingerprint();
        hasProcesses = !processes.isEmpty();
        countCrashes(api, sessions, now);
        if (processes.stream().anyMatch(it -> it.isCurrent() && it.isReady()))
            failures = failures.filter(it -> now.isBefore(it.retryAt().plus(RestartBackoff.RESET_AFTER)));

        demand = demand.next(load, api.rules(), now);
        int before = wanted;
        wanted = demand.processes(api.rules().range());
        if (wanted != before)
            log.info("scaling API app={} processes={} calls={}", api.app().id(), wanted, load.calls());

        Set<NodeName> toClear = nodesToMakeRoomOn(api, sessions, processes);
        ScalingPlan plan =
                ScalingPlan.of(wanted, api.rules().range().max(), processes, it -> toClear.contains(it.node()));
        boolean isBackingOff = failures.filter(it -> now.isBefore(it.retryAt())).isPresent();
        if (plan.start() > 0 && pendingStart.isEmpty() && !isBackingOff)
            pendingStart = Optional.of(control.start(api, sessions));
        return plan.retire();
    }

    /// If the cluster is full, returns the nodes on which the fewest processes must stop for a new one to fit. A new
    /// process can need more memory than an old one.
    private Set<NodeName> nodesToMakeRoomOn(LiveApi api, List<Session> sessions, List<ApiProcess> processes) {
        if (pendingStart.isPresent() || failures.filter(Failures::isFull).isEmpty()) return Set.of();
        Set<SessionId> stoppable = processes.stream()
                .filter(it -> !it.mustMove())
                .map(ApiProcess::id)
                .collect(Collectors.toSet());
        NavigableMap<Integer, Set<NodeName>> byStops = new TreeMap<>();
        control.eligibleNodes(api).forEach((node, load) -> {
            List<Session> onNode = sessions.stream()
                    .filter(it -> it.node().equals(node) && stoppable.contains(it.id()))
                    .toList();
            stopsToFit(api.app(), load, onNode)
                    .ifPresent(stops ->
                            byStops.computeIfAbsent(stops, _ -> new HashSet<>()).add(node));
        });
        return byStops.isEmpty() || byStops.containsKey(0)
                ? Set.of()
                : byStops.firstEntry().getValue();
    }

    /// @return empty if the demand does not fit even after all of the processes have stopped
    private static OptionalInt stopsToFit(App app, NodeLoad load, List<Session> processes) {
        NodeLoad remaining = load;
        int stops = 0;
        while (!remaining.fits(load.charge(app))) {
            if (stops == processes.size()) return OptionalInt.empty();
            remaining = remaining.minus(
                    load.charge(app.withDemand(processes.get(stops++).demand())));
        }
        return OptionalInt.of(stops);
    }

    /// Processes that end together count as one failure.
    private void countCrashes(LiveApi api, List<Session> sessions, Instant now) {
        Optional<End> crash = Optional.empty();
        Set<SessionId> before = Set.copyOf(watched);
        watched.clear();
        for (Session session : sessions) {
            if (!(session.state() instanceof SessionState.Ended(var end, var _))) watched.add(session.id());
            else if (before.contains(session.id())) {
                // The process has freed its capacity, so the next start need not wait.
                failures = failures.filter(it -> !it.isFull());
                if (!(end instanceof End.Stopped) && ServiceKeys.hasFingerprint(session.key(), fingerprint))
                    crash = Optional.of(end);
            }
        }
        crash.ifPresent(end -> fail(api, end.message(), false, now));
    }

    private void fail(LiveApi api, Message cause, boolean isFull, Instant now) {
        int count = failures.map(Failures::count).orElse(0) + 1;
        Duration delay = RestartBackoff.delay(count);
        failures = Optional.of(new Failures(count, now.plus(delay), cause, isFull));
        log.warn(
                "could not run an API process app={} failures={} retry_in_ms={} cause=\"{}\"",
                api.app().id(),
                count,
                delay.toMillis(),
                cause);
    }

    Optional<ScalingPeer.StartProblem> problem() {
        return failures.map(it -> new ScalingPeer.StartProblem(
                it.cause().text(),
                !hasProcesses && it.count() >= FAILURES_BEFORE_REFUSING,
                it.cause().toField()));
    }

    /// Returns whether the supervisor can be discarded until the next call.
    boolean isIdle() {
        return wanted == 0 && !hasProcesses && pendingStart.isEmpty();
    }
}
