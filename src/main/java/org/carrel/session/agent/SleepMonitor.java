package org.carrel.session.agent;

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
import org.carrel.domain.idle.SleepRules;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.machine.SwapSpace;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.SwapShortage;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.launch.MemoryControl;
import org.carrel.session.WeeklyHours;
import org.carrel.session.kind.KindDriver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts idle sessions to sleep, wakes them, and extends the idle timeout of editors that can sleep (docs/adr/0100).
/// This class runs on the thread of `SessionMonitor`.
final class SleepMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SleepMonitor.class);
    /// How long a session that could not be paged out stays awake.
    private static final Duration RETRY_PAUSE = Duration.ofMinutes(30);

    private record Candidate(SessionRuntime runtime, Instant lastInput, Duration idleTime, Duration sleepAfter) {}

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
        Swap swap = maySleep(session, policy) ? swapOf(runtime) : Swap.NONE;
        IdleVerdict ordinary = IdleDecision.decide(policy, signals, now);
        Optional<Sleeper> sleeper = runtime.sleeper();
        if (!swap.space().exists() || !SleepRules.isQuiet(policy, signals)) {
            if (sleeper.isPresent()) wake(runtime);
        } else if (sleeper.isPresent()) {
            if (SleepRules.hasRoom(swap.space()))
                sleeper.get().pageOutIfDue(pager, policy.sleepAfter().orElseThrow(), isNearlyFull());
            Sleep sleep = sleeper.get().describe(ordinary instanceof IdleVerdict.Stop);
            if (!session.sleep().equals(Optional.of(sleep))) agentContext.send(new NodeEvent.Asleep(id, sleep));
        } else if (SleepRules.hasRoom(swap.space())) {
            Candidate candidate = new Candidate(
                    runtime,
                    lastInput,
                    IdleDecision.idleTime(signals),
                    policy.sleepAfter().orElseThrow());
            candidates.put(id, candidate);
            if (candidate.idleTime().compareTo(candidate.sleepAfter()) >= 0) putToSleep(id);
        }
        if (!isEditor(session) || !SleepRules.isExtensible(policy)) return ordinary;
        return decideForEditor(session, swap, policy, signals, now).orElse(ordinary);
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

    /// Returns empty if the session's timeout has never been extended.
    private Optional<IdleVerdict> decideForEditor(
            Session session, Swap swap, IdlePolicy policy, ActivitySignals signals, Instant now) {
        Optional<Message> obstacle = obstacle(session, swap);
        if (obstacle.isEmpty()) {
            lastExtendedAt.put(session.id(), now);
            return Optional.of(SleepRules.decideExtended(policy, signals, now));
        }
        // Users should not wait in line for a warning that nobody can see.
        if (crowdedOut.contains(session.id()) && signals.connections() == 0)
            lastExtendedAt.put(session.id(), now.minus(policy.warning()));
        // The timeout may have been extended before Carrel restarted.
        if (session.isAsleep()) lastExtendedAt.putIfAbsent(session.id(), now);
        return Optional.ofNullable(lastExtendedAt.get(session.id()))
                .map(at -> SleepRules.decideAfterExtension(policy, signals, at, obstacle.get(), now));
    }

    /// Returns why an editor's timeout cannot be extended now.
    private Optional<Message> obstacle(Session session, Swap swap) {
        if (!swap.space().exists())
            return Optional.of(Message.of("idle.cannot-sleep", "the session can no longer sleep"));
        if (view.nodes().stream().anyMatch(node -> node.name().equals(session.node()) && node.draining()))
            return Optional.of(Message.of("idle.draining", "the server is being drained"));
        if (swap.displaced().contains(session.id()))
            return Optional.of(Message.of("idle.low-swap", "the server is short of swap space"));
        if (crowdedOut.contains(session.id()))
            return Optional.of(Message.of("idle.low-memory", "the server is short of memory"));
        if (spentHours.includes(session, agentContext.now()))
            return Optional.of(Message.of("idle.hours-spent", "your weekly hours are used up"));
        return Optional.empty();
    }

    private boolean isNearlyFull() {
        return view.nodes().stream()
                .anyMatch(node ->
                        node.committed().memoryBytes() > node.capacity().total().memoryBytes() / 5 * 4);
    }

    private boolean maySleep(Session session, IdlePolicy policy) {
        return agentContext.settings().capacity().overcommits()
                && policy.sleepAfter().isPresent()
                && !(session.owner() instanceof Owner.OfApp)
                && !session.isUnopened()
                && session.demand().gpus() == 0
                && !retryAt.containsKey(session.id());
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
