package org.carrel.session.agent.warm;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.node.RestartBackoff;
import org.carrel.domain.session.End;
import org.carrel.domain.session.PreloadedSessionKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner.Role;
import org.carrel.launch.LocalLauncher;
import org.carrel.session.StartResult;
import org.carrel.session.agent.source.AppFileListings;
import org.carrel.session.agent.source.AppFingerprint;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.storage.SessionRecord;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.Forking;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Site;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Maintains the parent processes from which sessions are forked (docs/adr/0030). Each app that uses forking has one
/// current parent. This class also selects the parent for each new session.
///
/// A parent runs as an ordinary session, and its session key contains the `AppFingerprint`. The session list therefore
/// shows which parents are current, and this class stores only failures.
///
/// An outdated parent forks no new sessions. Its existing children may use files that it created while loading the app.
/// The parent therefore keeps running until all its possible children have ended.
public final class ForkParentSupervisor implements AlertSource, AutoCloseable {
    private static final AlertType NOT_FORKED = AlertType.warning(
                    "fork.refused",
                    "sessions of {app} start without forking, because {cause}",
                    "the app must not open connections while it loads; open them in its server function or in"
                            + " onStart. Alternatively, set `start: ordinary` to turn off forking")
            .per("app")
            .clusterWide();

    /// The age at which a parent process is replaced. The packages that it loaded may have been updated in the
    /// meantime.
    public static final Duration MAX_AGE = Duration.ofHours(24);

    /// The maximum number of parents for one app, including outdated parents.
    private static final int MAX_PARENTS_PER_APP = 3;

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    /// The interval between checks while no app on this node uses forking.
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);
    private static final End OUT_OF_DATE =
            new End.Stopped(Message.of("end.outdated", "stopped by this node: no new session needs this parent"));
    private static final Logger log = LoggerFactory.getLogger(ForkParentSupervisor.class);

    /// The node operations that the supervisor needs.
    public interface Node {
        StartResult start(SessionKey key, App app) throws InterruptedException;

        void stop(SessionId id, End reason) throws InterruptedException;
    }

    /// The state of the attempts to start a parent for one app.
    /// @param fingerprint the app fingerprint to which this state applies
    /// @param parentId the most recently started parent
    /// @param failures the number of consecutive failures
    /// @param notBefore the earliest time of the next attempt, as a `System.nanoTime` value
    /// @param refusal the reason why the app cannot be forked, as reported by the parent
    private record Attempt(
            String fingerprint, Optional<SessionId> parentId, int failures, long notBefore, Optional<String> refusal) {}

    private final AgentContext agentContext;
    private final AppFileListings listings;
    private final Views views;
    private final AppCatalog appCatalog;
    private final Map<AppId, Attempt> attempts = new ConcurrentHashMap<>();
    private Optional<Loop> loop = Optional.empty();

    public ForkParentSupervisor(AgentContext agentContext, Views views, AppCatalog appCatalog) {
        this.agentContext = agentContext;
        this.listings = agentContext.newFileListings();
        this.views = views;
        this.appCatalog = appCatalog;
    }

    public void open(Node node) {
        Loop.Round round = () -> reconcile(node) ? Trigger.after(CHECK_INTERVAL) : Trigger.cadence(IDLE_INTERVAL);
        loop = Optional.of(Loop.of("agent parents", IDLE_INTERVAL, round).start());
    }

    // ---- Planning new sessions

    /// Returns the plan for starting the session as a forked child, as a parent, or as a standalone process.
    public Plan plan(KindDriver driver, Session session, App app, Site site) {
        Optional<Forking> forking = driver.forking(app);
        boolean parent = session.owner().is(Role.ITSELF);
        if (forking.isEmpty()) {
            if (parent) throw new IllegalArgumentException("this app no longer starts its sessions by forking");
            return driver.plan(app, site);
        }
        if (parent) return forking.get().parent(app, site);
        String fingerprint = AppFingerprint.digest(session.node(), app, forking.get(), AppFingerprint.listFiles(app));
        return live(app.id()).stream()
                .filter(one ->
                        one.state() instanceof Ready && PreloadedSessionKeys.match(Role.ITSELF, one.key(), fingerprint))
                .max(Comparator.comparing(Session::since))
                .map(one -> forking.get().child(app, site, directoryOf(one.id())))
                .orElseGet(() -> forking.get().unforked(app, site, reasonForNotForking(app.id(), fingerprint)));
    }

    /// Returns the fingerprint that a parent process would get if it loaded the app now.
    /// @param files the file listing from `AppFingerprint`
    /// @return empty if the app does not use forking or never runs on this node
    Optional<String> fingerprint(App app, KindDriver driver, List<String> files) {
        boolean runsHere = agentContext.settings().capacity().sessions() > 0
                && agentContext
                        .settings()
                        .labels()
                        .entrySet()
                        .containsAll(app.needs().entrySet());
        return driver.forking(app)
                .filter(_ -> runsHere)
                .map(forking -> AppFingerprint.digest(agentContext.settings().node(), app, forking, files));
    }

    /// Returns whether a parent process with this fingerprint is expected to be ready soon. If so, new sessions of
    /// the app should wait for that parent.
    boolean isParentPending(AppId app, String fingerprint) {
        List<Session> parents = live(app);
        List<Session> matching = parents.stream()
                .filter(one -> PreloadedSessionKeys.match(Role.ITSELF, one.key(), fingerprint))
                .toList();
        boolean isReady = matching.stream().anyMatch(one -> one.state() instanceof Ready);
        if (matching.isEmpty() && parents.size() >= MAX_PARENTS_PER_APP) return false; // No further parent can start.
        Optional<Attempt> attempt = Optional.ofNullable(attempts.get(app))
                .filter(it -> it.fingerprint().equals(fingerprint));
        return !isReady && attempt.filter(it -> it.failures() > 0).isEmpty();
    }

    private String reasonForNotForking(AppId app, String fingerprint) {
        return Optional.ofNullable(attempts.get(app))
                .filter(attempt -> attempt.fingerprint().equals(fingerprint))
                .flatMap(Attempt::refusal)
                .orElse("no parent process has loaded the current version of the app yet");
    }

    @Override
    public List<Alert> activeAlerts() {
        List<Alert> all = new ArrayList<>();
        attempts.forEach((app, attempt) ->
                attempt.refusal().ifPresent(reason -> all.add(NOT_FORKED.with("app", app, "cause", reason))));
        return all.stream().limit(AlertSource.MAX_ALERTS).toList();
    }

    // ---- Maintaining parents

    /// Starts and stops parents as needed.
    /// @return whether there are any forked apps or parents to supervise
    private boolean reconcile(Node node) throws InterruptedException {
        Set<AppId> kept = new HashSet<>();
        boolean draining = views.current().nodes().stream().anyMatch(NodeFacts::draining);
        for (AppCatalog.Entry entry : draining ? List.<AppCatalog.Entry>of() : appCatalog.entries()) {
            App app = entry.app();
            KindDriver driver = agentContext.kinds().get(app.kind());
            if (driver == null || driver.forking(app).isEmpty()) continue;
            Optional<List<String>> files = entry.problem().isPresent() ? Optional.empty() : listings.of(app);
            Optional<String> fingerprint = files.flatMap(seen -> fingerprint(app, driver, seen));
            // An app that temporarily cannot be started keeps its parent.
            if (fingerprint.isPresent() || files.isEmpty()) kept.add(app.id());
            if (fingerprint.isPresent()) reconcileApp(app, fingerprint.get(), node);
        }
        attempts.keySet().retainAll(kept);
        listings.retain(kept::contains);
        List<Session> left = live(one -> one.owner().is(Role.ITSELF) && !kept.contains(one.app()));
        for (Session parent : left) retire(parent, Instant.MAX, node);
        return !kept.isEmpty() || !left.isEmpty();
    }

    private void reconcileApp(App app, String fingerprint, Node node) throws InterruptedException {
        List<Session> all = live(app.id());
        Instant oldest = agentContext.now().minus(MAX_AGE);
        List<Session> upToDate = all.stream()
                .filter(one -> PreloadedSessionKeys.match(Role.ITSELF, one.key(), fingerprint)
                        && one.since().isAfter(oldest))
                .toList();
        // Sessions that started before the current parent was ready may have been forked from an older parent.
        Instant replacedAt = upToDate.stream()
                .filter(one -> one.state() instanceof Ready)
                .map(one -> readyAt(one).orElse(one.since().plus(app.startTimeout())))
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
        for (Session parent : all) if (!upToDate.contains(parent)) retire(parent, replacedAt, node);
        if (upToDate.isEmpty() && all.size() < MAX_PARENTS_PER_APP) start(app, fingerprint, all, node);
    }

    /// Stops an outdated parent process. If a live session may have been forked from that parent, this method does
    /// nothing.
    /// @param replacedAt the time at which a newer parent took over the forking
    private void retire(Session parent, Instant replacedAt, Node node) throws InterruptedException {
        boolean needed = !live(one -> one.app().equals(parent.app())
                        && !one.owner().is(Role.ITSELF)
                        && !startedAt(one).isBefore(parent.since())
                        && startedAt(one).isBefore(replacedAt))
                .isEmpty();
        if (needed || parent.state() instanceof Draining) return;
        log.info(
                "stopping a parent process that is no longer needed to start new sessions app={} session={}",
                parent.app(),
                parent.id());
        node.stop(parent.id(), OUT_OF_DATE);
    }

    private Optional<Instant> readyAt(Session parent) {
        return agentContext.recordOf(parent.id()).flatMap(it -> it.progress().readyAt());
    }

    /// Returns the time at which the session's process started. For a warm session, this can be long before a user
    /// claimed it.
    private Instant startedAt(Session session) {
        return agentContext.recordOf(session.id()).map(SessionRecord::startedAt).orElse(session.since());
    }

    private void start(App app, String fingerprint, List<Session> others, Node node) throws InterruptedException {
        Attempt last = attempts.getOrDefault(app.id(), initialAttempt(fingerprint));
        if (!last.fingerprint().equals(fingerprint)) last = initialAttempt(fingerprint);
        if (last.parentId().isPresent())
            last = nextAttempt(app.id(), last, last.parentId().get());
        attempts.put(app.id(), last);
        if (last.refusal().isPresent() || System.nanoTime() - last.notBefore() < 0) return;
        Set<SessionKey> taken = others.stream().map(Session::key).collect(Collectors.toSet());
        SessionKey key = IntStream.range(0, MAX_PARENTS_PER_APP)
                .mapToObj(number -> PreloadedSessionKeys.of(Role.ITSELF, app.id(), fingerprint, number))
                .filter(free -> !taken.contains(free))
                .findFirst()
                .orElseThrow();
        switch (node.start(key, app.neverIdle())) {
            case StartResult.Granted(var session) -> recordStart(app.id(), last, session);
            case StartResult.Existing(var session) -> recordStart(app.id(), last, session);
            case StartResult.Full(var shortage, var later) -> recordFailure(app.id(), last, List.of(shortage.text()));
            case StartResult.Limited limited ->
                throw new IllegalStateException(
                        "the agent unexpectedly reported that a quota was exceeded: " + limited);
            case StartResult.Draining() -> {}
            case StartResult.Impossible(var cause) -> recordFailure(app.id(), last, List.of(cause.text()));
            case StartResult.Waiting waiting ->
                throw new IllegalStateException(
                        "the agent unexpectedly put the start request in the waiting queue: " + waiting);
        }
    }

    /// Returns the state for the next attempt to start a parent process. Called when the app's latest parent is too
    /// old or has ended.
    private Attempt nextAttempt(AppId app, Attempt last, SessionId parentId) {
        Optional<Session> parent = views.current().session(parentId);
        if (parent.filter(one -> one.state().isLive()).isPresent()) return initialAttempt(last.fingerprint());
        boolean settled = parent.filter(one -> one.state() instanceof Ended ended
                        && one.since().plus(RestartBackoff.RESET_AFTER).isBefore(ended.at()))
                .isPresent();
        return recordFailure(app, settled ? initialAttempt(last.fingerprint()) : last, lastLines(parentId));
    }

    /// Returns the state for the first attempt to start a parent process with this fingerprint. The app's files may
    /// be only partly copied. The attempt therefore waits until the next periodic check finds the same fingerprint.
    private static Attempt initialAttempt(String fingerprint) {
        return new Attempt(
                fingerprint,
                Optional.empty(),
                0,
                System.nanoTime() + CHECK_INTERVAL.dividedBy(2).toNanos(),
                Optional.empty());
    }

    private void recordStart(AppId app, Attempt last, Session session) {
        log.info("starting parent process app={} session={}", app, session.id());
        attempts.put(
                app,
                new Attempt(
                        last.fingerprint(),
                        Optional.of(session.id()),
                        last.failures(),
                        last.notBefore(),
                        Optional.empty()));
    }

    /// Returns the last log lines of a parent that has ended.
    private List<String> lastLines(SessionId id) {
        return views.current()
                .session(id)
                .map(Session::state)
                .filter(Ended.class::isInstance)
                .map(state -> switch (((Ended) state).end()) {
                    case End.Failed(var cause, var lines) -> lines.isEmpty() ? List.of(cause.text()) : lines;
                    case End.Exited exited -> exited.lastLines();
                    case End.Stopped _, End.Idle _, End.Lost _ -> List.<String>of();
                })
                .orElse(List.of());
    }

    private Attempt recordFailure(AppId app, Attempt last, List<String> lines) {
        Optional<String> refusal = lines.stream()
                .filter(line -> line.startsWith(Forking.REFUSED))
                .map(line -> line.substring(Forking.REFUSED.length()))
                .findFirst();
        int failures = last.failures() + 1;
        Duration pause = RestartBackoff.delay(failures);
        log.warn(
                "could not start parent process app={} failures={} reason=\"{}\"",
                app,
                failures,
                refusal.orElse(lines.isEmpty() ? "the process exited" : lines.getLast()));
        Attempt next = new Attempt(
                last.fingerprint(), Optional.empty(), failures, System.nanoTime() + pause.toNanos(), refusal);
        attempts.put(app, next);
        return next;
    }

    private List<Session> live(AppId app) {
        return live(one -> one.app().equals(app) && one.owner().is(Role.ITSELF));
    }

    private List<Session> live(Predicate<Session> which) {
        return views.current().sessions().values().stream()
                .filter(one -> one.state().isLive() && which.test(one))
                .toList();
    }

    @Override
    public void close() {
        loop.ifPresent(Loop::close);
        listings.close();
    }

    /// A session can only be forked from a parent on this machine.
    private String directoryOf(SessionId parent) {
        return agentContext
                .launcherOf(parent)
                .capability(LocalLauncher.class)
                .orElseThrow()
                .directory(parent)
                .toString();
    }
}
