package org.carrel.session.agent.monitor;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.view.View;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.idle.IdleDecision;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.idle.SleepDecision;
import org.carrel.domain.idle.SleepRules;
import org.carrel.domain.idle.TimeoutExtension;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.machine.SwapSpace;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.SwapShortage;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.user.Owner;
import org.carrel.launch.MemoryControl;
import org.carrel.session.WeeklyHours;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.SessionRuntime;
import org.carrel.session.agent.state.Sleeper;
import org.carrel.session.agent.storage.SleepFile;
import org.carrel.session.kind.KindDriver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts idle sessions to sleep, wakes them, and extends the idle timeout of editors that can sleep (docs/adr/0100).
/// This class gathers the facts for [SleepDecision] and [TimeoutExtension], and applies their results. It runs on the
/// thread of `SessionMonitor`.
final class SleepMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SleepMonitor.class);
    /// How long a session that could not be paged out stays awake.
    private static final Duration RETRY_PAUSE = Duration.ofMinutes(30);

    private record Candidate(SessionRuntime runtime, Instant lastInput, Duration idleTime, Duration sleepAfter) {
        static Candidate of(SessionRuntime runtime, Instant lastInput, IdlePolicy policy, ActivitySignals signals) {
            Duration sleepAfter = policy.sleepAfter().orElseThrow();
            return new Candidate(runtime, lastInput, IdleDecision.idleTime(signals), sleepAfter);
        }
    }

    private record Swap(SwapSpace space, Set<SessionId> displaced) {
        static final Swap NONE = new Swap(SwapSpace.NONE, Set.of());
    }

    private final AgentContext agentContext;
    private final Pager pager = new Pager(System::nanoTime);
    private final Map<SessionId, Candidate> candidates = new HashMap<>();
    private final Map<MemoryControl, Swap> swaps = new HashMap<>();
    private final Map<SessionId, Instant> retryAt = new HashMap<>();
    private final Map<SessionId, Instant> lastExtendedAt = new HashMap<>();
    private Set<SessionId> crowdedOut = Set.of();
    private final SpentHours spentHours = new SpentHours();
    private View view = View.EMPTY;

    SleepMonitor(AgentContext agentContext) {
        this.agentContext = agentContext;
    }

    void follow(WeeklyHours hours) {
        spentHours.follow(hours);
    }

    /// Starts a round of calls to `decide`.
    void startRound(View current) {
        view = current;
        candidates.clear();
        swaps.clear();
        spentHours.retain(agentContext.runtimes().keySet());
        retryAt.values().removeIf(agentContext.now()::isAfter);
        lastExtendedAt.keySet().retainAll(agentContext.runtimes().keySet());
    }

    void wakeOnInput(List<Session> ready) throws InterruptedException {
        for (Session session : ready) {
            SessionRuntime runtime =
                    session.isAsleep() ? agentContext.runtimes().get(session.id()) : null;
            if (runtime != null
                    && runtime.sleeper().filter(Sleeper::hasNewInput).isPresent()) wake(runtime);
        }
    }

    /// Lets a session fall asleep or wake, and decides whether it keeps running.
    /// @param lastInput the input from which `signals` were computed
    IdleVerdict decide(
            Session session,
            SessionRuntime runtime,
            IdlePolicy policy,
            ActivitySignals signals,
            Instant lastInput,
            Instant now)
            throws InterruptedException {
        SessionId id = session.id();
        if (runtime.sleeper().filter(Sleeper::hasNewInput).isPresent()) wake(runtime);
        if (runtime.sleeper().filter(Sleeper::hasFailed).isPresent()) retryAt.put(id, now.plus(RETRY_PAUSE));
        Swap swap = eligibility(session).allowsSleep(policy) ? swapOf(runtime) : Swap.NONE;
        IdleVerdict ordinary = IdleDecision.decide(policy, signals, now);
        Optional<Sleeper> sleeper = runtime.sleeper();
        switch (SleepDecision.decide(policy, signals, swap.space(), sleeper.isPresent())) {
            case SleepDecision.StayAwake _ -> {}
            case SleepDecision.SleepIfNeeded _ -> candidates.put(id, Candidate.of(runtime, lastInput, policy, signals));
            case SleepDecision.FallAsleep _ -> {
                candidates.put(id, Candidate.of(runtime, lastInput, policy, signals));
                putToSleep(id);
            }
            case SleepDecision.StayAsleep(boolean mayPageOut) -> {
                Sleeper current = sleeper.orElseThrow();
                if (mayPageOut) current.pageOutIfDue(pager, policy.sleepAfter().orElseThrow(), isNearlyFull());
                Sleep sleep = current.describe(ordinary instanceof IdleVerdict.Stop);
                if (!session.sleep().equals(Optional.of(sleep))) agentContext.send(new NodeEvent.Asleep(id, sleep));
            }
            case SleepDecision.Wake _ -> wake(runtime);
        }
        if (!isEditor(session) || !SleepRules.isExtensible(policy)) return ordinary;
        return decideForEditor(session, swap, policy, signals, now);
    }

    /// Returns the idle times of the sessions that are awake and could sleep now.
    Map<SessionId, Duration> candidates() {
        Map<SessionId, Duration> idleTimes = new HashMap<>();
        candidates.forEach((id, it) -> {
            if (it.runtime().lastInput().equals(it.lastInput())) idleTimes.put(id, it.idleTime());
        });
        return idleTimes;
    }

    /// Puts one of the `candidates` to sleep until it gets input or starts to work.
    void putToSleep(SessionId id) throws InterruptedException {
        Candidate candidate = candidates.remove(id);
        if (candidate == null) return;
        Instant now = agentContext.now().truncatedTo(ChronoUnit.MILLIS);
        Sleeper sleeper = new Sleeper(agentContext, candidate.runtime(), now, candidate.lastInput());
        candidate.runtime().recordSleeper(Optional.of(sleeper));
        SleepFile.write(agentContext.journal().directory(id), Optional.of(now));
        agentContext.send(new NodeEvent.Asleep(id, Sleep.startingAt(now)));
        sleeper.pageOutIfDue(pager, candidate.sleepAfter(), isNearlyFull());
        log.info(
                "session fell asleep session={} idle_s={}",
                id,
                candidate.idleTime().toSeconds());
    }

    /// See [Sleeper#pageOutIfGrown].
    boolean pageOutIfGrown(SessionRuntime runtime, MemoryUse use) {
        return runtime.sleeper().map(it -> it.pageOutIfGrown(pager, use)).orElse(false);
    }

    /// Sets the sleepers that lose their extended timeout, because they keep new sessions from starting.
    void crowdOut(Set<SessionId> sleepers) {
        crowdedOut = sleepers;
    }

    @Override
    public void close() {
        pager.close();
        spentHours.close();
    }

    private void wake(SessionRuntime runtime) throws InterruptedException {
        SessionId id = runtime.record().id();
        pager.recordWake();
        runtime.recordSleeper(Optional.empty());
        SleepFile.write(agentContext.journal().directory(id), Optional.empty());
        agentContext.send(new NodeEvent.Awake(id));
        log.info("session woke session={}", id);
    }

    private IdleVerdict decideForEditor(
            Session session, Swap swap, IdlePolicy policy, ActivitySignals signals, Instant now) {
        SessionId id = session.id();
        TimeoutExtension.Conditions conditions = new TimeoutExtension.Conditions(
                swap.space().exists(),
                view.nodes().stream().anyMatch(node -> node.name().equals(session.node()) && node.draining()),
                swap.displaced().contains(id),
                crowdedOut.contains(id));
        // Asking for the hours starts a check in the background, so ask only if the result matters.
        boolean areHoursSpent = conditions.obstacle().isEmpty() && spentHours.includes(session, agentContext.now());
        TimeoutExtension.Facts facts = new TimeoutExtension.Facts(
                conditions, areHoursSpent, session.isAsleep(), Optional.ofNullable(lastExtendedAt.get(id)));
        TimeoutExtension extension = TimeoutExtension.decide(policy, signals, facts, now);
        extension.lastExtendedAt().ifPresent(at -> lastExtendedAt.put(id, at));
        return extension.verdict();
    }

    private boolean isNearlyFull() {
        return view.nodes().stream()
                .anyMatch(node ->
                        node.committed().memoryBytes() > node.capacity().total().memoryBytes() / 5 * 4);
    }

    private SleepDecision.Eligibility eligibility(Session session) {
        return new SleepDecision.Eligibility(
                agentContext.settings().capacity().overcommits(),
                session.owner() instanceof Owner.OfApp,
                session.isUnopened(),
                session.demand().gpus(),
                retryAt.containsKey(session.id()));
    }

    /// The launchers of seats, engines and attached servers have no `MemoryControl`.
    private Swap swapOf(SessionRuntime runtime) {
        return runtime.record()
                .handle()
                .flatMap(handle -> agentContext.capability(handle, MemoryControl.class))
                .map(control -> swaps.computeIfAbsent(control, this::readSwap))
                .orElse(Swap.NONE);
    }

    private Swap readSwap(MemoryControl control) {
        SwapSpace space = control.swap();
        return new Swap(space, SwapShortage.displaced(view.sessions().values(), space));
    }

    private boolean isEditor(Session session) {
        KindDriver driver = agentContext.kinds().get(session.kind());
        return driver != null && driver.traits().contains(KindTrait.KEEPS_FILES);
    }
}
