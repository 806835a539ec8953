package org.carrel.session.agent;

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
import org.carrel.domain.app.AppId;
import org.carrel.domain.idle.IdleDecision;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.idle.UseSignals;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.Workload;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.base.http.Feed;
import org.carrel.session.kind.KindDriver;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.Activity;
import org.carrel.launch.Launcher.Life;
import org.carrel.launch.Launcher.Usage;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks at the sessions that run: once a second whether they live, every sample interval
/// what they use and whether they are idle. One virtual thread; the questions of one sample go out together.
final class SessionMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SessionMonitor.class);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);
    private static final Duration SAMPLE_PATIENCE = Duration.ofSeconds(8);
    private static final Duration GLANCE = Duration.ofMillis(500);

    private final AgentParts agentParts;
    private final Views views;
    private final AppCatalog appCatalog;
    private final Authority authority;
    private final GuestMonitor guests;
    private final RightsMonitor rights;
    private final NodeGauge gauge = new NodeGauge();
    private final Map<SessionId, UsageHistory> histories = new HashMap<>();
    private final ExecutorService questions = Executors.newVirtualThreadPerTaskExecutor();
    private final Thread thread;
    private Map<SessionId, Sample> samples = Map.of();
    private volatile NodeGauge.Reading reading;

    SessionMonitor(
            AgentParts agentParts,
            Views views,
            AppCatalog appCatalog,
            Authority authority,
            GuestMonitor guests,
            RightsMonitor rights) {
        this.rights = rights;
        this.agentParts = agentParts;
        this.views = views;
        this.appCatalog = appCatalog;
        this.authority = authority;
        this.guests = guests;
        this.reading = gauge.read();
        this.thread = Thread.ofVirtual().name("agent observer").unstarted(this::run);
    }

    void open() {
        thread.start();
    }

    NodeGauge.Reading reading() {
        return reading;
    }

    @Override
    public void close() {
        thread.interrupt();
        questions.shutdownNow();
        try {
            thread.join(Duration.ofSeconds(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        Duration pause = agentParts.settings().sampleInterval().compareTo(LOOK_EVERY) < 0
                ? agentParts.settings().sampleInterval()
                : LOOK_EVERY;
        long nextSample = System.nanoTime();
        try (Feed<View> news = views.follow()) {
            while (!news.ended()) {
                try {
                    look();
                    if (System.nanoTime() >= nextSample) {
                        nextSample = System.nanoTime()
                                + agentParts.settings().sampleInterval().toNanos();
                        sample();
                        agentParts.writeAgain();
                    }
                } catch (RuntimeException e) {
                    log.error("could not check running sessions", e);
                }
                Thread.sleep(pause);
                if (isVacant()) news.next(Duration.ofNanos(nextSample - System.nanoTime()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Then there is nothing to look at before the next view or sample.
    private boolean isVacant() {
        return views.current().sessions().values().stream()
                .noneMatch(session -> session.state().isLive());
    }

    private void look() throws InterruptedException {
        rights.check();
        for (Session session : List.copyOf(views.current().sessions().values())) {
            if (!session.state().isLive()) continue;
            if (session.state() instanceof Ready(var workload)) lookAt(session, workload);
            lookForParticipants(session);
        }
    }

    private void lookForParticipants(Session session) throws InterruptedException {
        SessionRuntime runtime = agentParts.runtimes().get(session.id());
        if (runtime == null || session.sharing().participants().isEmpty()) return;
        Set<UserId> present = Set.copyOf(runtime.present());
        if (session.sharing().seen(present) != session.sharing())
            authority.tell(new NodeEvent.Present(session.id(), present));
    }

    /// Before a user may get one: what died since the last look would be a failed start to them. Whoever can't be seen
    /// so quickly is taken to live.
    void lookAtWarm(AppId app) throws InterruptedException {
        List<Callable<Boolean>> looks = new ArrayList<>();
        for (Session session : views.current().sessions().values())
            if (session.owner().is(Role.WARM)
                    && session.app().equals(app)
                    && session.state() instanceof Ready(var workload))
                looks.add(() -> {
                    lookAt(session, workload);
                    return true;
                });
        try {
            questions.invokeAll(looks, GLANCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            log.debug("skipped checking warm sessions, because the agent is shutting down app={}", app);
        }
    }

    private void lookAt(Session session, Workload workload) throws InterruptedException {
        switch (agentParts.look(workload.handle())) {
            case Life.Alive(), Life.Resting() -> {}
            case Life.Exited(var status) ->
                authority.tell(
                        new NodeEvent.Gone(session.id(), new End.Exited(status, agentParts.lastLines(session.id()))));
            case Life.Vanished vanished ->
                authority.tell(new NodeEvent.Gone(
                        session.id(), new End.Lost("the session's process disappeared unexpectedly")));
        }
    }

    private record Asked(Session session, Workload workload, SessionRuntime runtime) {}

    private record Seen(Usage usage, boolean working, Optional<Activity> activity, long nanos) {}

    private void sample() throws InterruptedException {
        List<Asked> asked = new ArrayList<>();
        for (Session session : views.current().sessions().values()) {
            SessionRuntime runtime = agentParts.runtimes().get(session.id());
            if (runtime != null && session.state() instanceof Ready(var workload))
                asked.add(new Asked(session, workload, runtime));
        }
        List<Callable<Seen>> tasks = new ArrayList<>();
        for (Asked one : asked) tasks.add(() -> see(one));
        List<Future<Seen>> answers = questions.invokeAll(tasks, SAMPLE_PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        Map<SessionId, Sample> next = new HashMap<>();
        for (int i = 0; i < asked.size(); i++) {
            SessionId id = asked.get(i).session().id();
            Optional<Sample> sample = sample(asked.get(i), answers.get(i));
            sample.or(() -> Optional.ofNullable(samples.get(id))).ifPresent(known -> next.put(id, known));
        }
        histories.keySet().retainAll(next.keySet());
        samples = next;
        reading = gauge.read();
        guests.look();
        authority.observed(next);
    }

    private Seen see(Asked one) throws IOException {
        Optional<Launcher> launcher = agentParts.launcher(one.workload().handle());
        if (launcher.isEmpty()) throw new IOException("this node has no launcher that can monitor the session");
        Usage usage = launcher.get().usage(one.workload().handle());
        Optional<Activity> activity = launcher.get().activity(one.workload().handle());
        boolean working = isWorking(one) || activity.filter(Activity::working).isPresent();
        return new Seen(usage, working, activity, System.nanoTime());
    }

    private boolean isWorking(Asked one) {
        KindDriver driver = agentParts.kinds().get(one.session().kind());
        if (driver == null) return false;
        try {
            return driver.isWorking(one.runtime().record().served());
        } catch (IOException e) {
            // it can't tell: its CPU decides
            log.debug(
                    "could not check whether a session is busy session={} cause={}",
                    one.session().id(),
                    e.toString());
            return false;
        }
    }

    private Optional<Sample> sample(Asked one, Future<Seen> answer) throws InterruptedException {
        try {
            return Optional.of(sample(one, answer.get()));
        } catch (ExecutionException | CancellationException e) {
            log.debug("no sample session={} cause={}", one.session().id(), e.toString());
            return Optional.empty();
        }
    }

    private Sample sample(Asked one, Seen seen) throws InterruptedException {
        Session session = one.session();
        UsageHistory usageHistory = histories.computeIfAbsent(session.id(), any -> new UsageHistory());
        usageHistory.add(seen.usage(), seen.nanos());
        one.runtime().takes(seen.usage());
        Instant now = agentParts.time().instant();
        seen.activity()
                .flatMap(Activity::lastUse)
                .filter(use -> use.isAfter(one.runtime().lastInput()) && !use.isAfter(now))
                .ifPresent(one.runtime()::used);
        Instant lastInput = one.runtime().lastInput();
        Instant ready = one.runtime().record().readyAt().orElse(session.since());
        if (IdleDecision.isBusy(seen.working(), usageHistory.cpuPercent()))
            one.runtime().busy(now);
        UseSignals useSignals = new UseSignals(
                positive(Duration.between(ready, now)),
                positive(Duration.between(lastInput, now)),
                one.runtime().connections(),
                seen.working(),
                usageHistory.cpuPercent(),
                positive(Duration.between(one.runtime().lastBusy(), now)));
        LastUseFile note = new LastUseFile(useSignals.sinceInput(), useSignals.sinceBusy());
        note.write(agentParts.journal().directory(session.id()), one.runtime().noted(note));
        if (useSignals.connections() > 0) one.runtime().page(now);
        IdleVerdict verdict = leavesFor(one, useSignals)
                .or(() -> left(one, useSignals, now))
                .orElseGet(() -> IdleDecision.judge(rule(one), useSignals, now));
        // without a rate of CPU nobody can say that it is idle; and it may have been used since
        boolean sure = usageHistory.knowsCpu() && lastInput.equals(one.runtime().lastInput());
        if (verdict instanceof IdleVerdict.Stop(var reason) && sure)
            authority.tell(new NodeEvent.Stop(session.id(), new End.Idle(reason + comesBack(session))));
        return new Sample(
                usageHistory.cpuPercent(),
                seen.usage().pssBytes(),
                usageHistory.cpuHistory(),
                usageHistory.memoryHistory(),
                one.runtime().connections(),
                lastInput,
                verdict,
                seen.activity().flatMap(Activity::project));
    }

    /// Whoever reads why it ended also reads whether their work is lost.
    private String comesBack(Session session) {
        KindDriver driver = agentParts.kinds().get(session.kind());
        return driver == null ? "" : driver.comesBack().map(what -> "; " + what).orElse("");
    }

    /// What can be suspended doesn't stay on a machine that is being drained: it goes on elsewhere, as soon as it isn't
    /// computing.
    private Optional<IdleVerdict> leavesFor(Asked one, UseSignals useSignals) {
        boolean draining = views.current().nodes().stream()
                .anyMatch(node -> node.name().equals(one.session().node()) && node.draining());
        boolean suspends = agentParts
                .launcher(one.workload().handle())
                .filter(Launcher::attaches)
                .isPresent();
        if (!draining || !suspends || IdleDecision.isBusy(useSignals.working(), useSignals.cpuPercent()))
            return Optional.empty();
        return Optional.of(new IdleVerdict.Stop(
                "the server is being drained: the session was suspended and will resume when you open it again"));
    }

    private Optional<IdleVerdict> left(Asked one, UseSignals useSignals, Instant now) {
        if (!(one.session().owner() instanceof Visitor)) return Optional.empty();
        Optional<Duration> sincePage = one.runtime().lastPage().map(page -> positive(Duration.between(page, now)));
        return IdleDecision.judgeLeft(one.runtime().wasVisited(), sincePage, rule(one), useSignals);
    }

    /// What holds for its owner today; when the app left the catalogue, the one the session began with.
    private IdlePolicy rule(Asked one) {
        if (one.session().owner().is(Role.ITSELF)) return one.runtime().record().idle(); // the app's is its users'
        if (one.session().owner().is(Role.WARM) || one.session().owner().is(Role.SHARED)) return IdlePolicy.NEVER;
        return appCatalog
                .find(one.session().app())
                .map(entry ->
                        appCatalog.allowance(entry.app(), one.session().owner()).idle())
                .orElse(one.runtime().record().idle());
    }

    private static Duration positive(Duration duration) {
        return duration.isNegative() ? Duration.ZERO : duration;
    }
}
