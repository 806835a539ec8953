package org.carrel.session.agent;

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
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.node.RestartBackoff;
import org.carrel.domain.session.End;
import org.carrel.domain.session.LoadedKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.user.Owner.Role;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.Forking;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Site;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.Begun;
import org.carrel.base.Cadence;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.base.Troubles;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one warm parent for each app whose sessions are forked, and tells each new session which one to ask
/// (docs/adr/0030). A parent is a session like any other, and what it has loaded stands in its key: so nothing is
/// remembered here but what went wrong.
///
/// A parent that is out of date begins no more sessions. It stays while sessions live that may have come from it,
/// because they may use files that it made while it loaded the app.
final class ParentKeeper implements Troubles, AutoCloseable {
    /// then a new one takes its place: packages may have been updated
    static final Duration MOST_AGE = Duration.ofHours(24);

    /// of one app, out of date or not
    private static final int MOST = 3;

    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);
    /// while no app here is forked
    private static final Duration REST = Duration.ofSeconds(5);
    private static final End OUT_OF_DATE = new End.Stopped("this node: no new session needs this parent");
    private static final Logger log = LoggerFactory.getLogger(ParentKeeper.class);

    /// What they do with the node.
    interface Node {
        Begun begin(SessionKey key, App app) throws InterruptedException;

        void stop(SessionId id, End because) throws InterruptedException;
    }

    /// @param loaded    what this is about; for anything else it doesn't count
    /// @param begun     the parent that was begun last
    /// @param failures  one after the other
    /// @param notBefore nanoseconds of `System.nanoTime`
    /// @param refusal   why the app can't be forked, as its parent found
    private record Attempt(
            String loaded, Optional<SessionId> begun, int failures, long notBefore, Optional<String> refusal) {}

    private final AgentParts agentParts;
    private final Views views;
    private final AppCatalog appCatalog;
    private final Map<AppId, Attempt> attempts = new ConcurrentHashMap<>();
    private Thread thread = Thread.ofVirtual().unstarted(() -> {});

    ParentKeeper(AgentParts agentParts, Views views, AppCatalog appCatalog) {
        this.agentParts = agentParts;
        this.views = views;
        this.appCatalog = appCatalog;
    }

    void open(Node node) {
        thread = Thread.ofVirtual().name("agent parents").start(() -> run(node));
    }

    // ---- for a session that is about to begin

    /// How it is to be started: as a child, as a parent, or by itself.
    Plan plan(KindDriver driver, Session session, App app, Site site) {
        Optional<Forking> forking = driver.forking(app);
        boolean parent = session.owner().is(Role.ITSELF);
        if (forking.isEmpty()) {
            if (parent) throw new IllegalArgumentException("this app no longer starts its sessions by forking");
            return driver.plan(app, site);
        }
        if (parent) return forking.get().parent(app, site);
        String loaded = AppFingerprint.digest(session.node(), app, forking.get(), AppFingerprint.files(app));
        return live(app.id()).stream()
                .filter(one -> one.state() instanceof Ready && LoadedKeys.match(Role.ITSELF, one.key(), loaded))
                .max(Comparator.comparing(Session::since))
                .map(one -> forking.get()
                        .child(
                                app,
                                site,
                                agentParts.launcher().directory(one.id()).toString()))
                .orElseGet(() -> forking.get().alone(app, site, why(app.id(), loaded)));
    }

    /// What a parent would load now.
    /// @param files as `AppFingerprint` saw them
    /// @return empty where none is kept here: the app isn't forked, or never runs on this node
    Optional<String> loaded(App app, KindDriver driver, List<String> files) {
        boolean runsHere = agentParts.settings().capacity().sessions() > 0
                && agentParts
                        .settings()
                        .labels()
                        .entrySet()
                        .containsAll(app.needs().entrySet());
        return driver.forking(app)
                .filter(_ -> runsHere)
                .map(forking -> AppFingerprint.digest(agentParts.settings().node(), app, forking, files));
    }

    /// Whether sessions of this app had better begin a little later, when there is a parent that has loaded this.
    boolean isAwaited(AppId app, String loaded) {
        List<Session> parents = live(app);
        List<Session> right = parents.stream()
                .filter(one -> LoadedKeys.match(Role.ITSELF, one.key(), loaded))
                .toList();
        boolean there = right.stream().anyMatch(one -> one.state() instanceof Ready);
        if (right.isEmpty() && parents.size() >= MOST) return false; // none can begin
        Optional<Attempt> attempt =
                Optional.ofNullable(attempts.get(app)).filter(it -> it.loaded().equals(loaded));
        return !there && attempt.filter(it -> it.failures() > 0).isEmpty();
    }

    private String why(AppId app, String loaded) {
        return Optional.ofNullable(attempts.get(app))
                .filter(attempt -> attempt.loaded().equals(loaded))
                .flatMap(Attempt::refusal)
                .orElse("no parent process has loaded the current version of the app yet");
    }

    @Override
    public List<Trouble> present() {
        List<Trouble> all = new ArrayList<>();
        attempts.forEach((app, attempt) -> attempt.refusal()
                .ifPresent(why -> all.add(new Trouble(
                        "fork",
                        "sessions of " + app + " start without forking, because " + why,
                        "the app must not open connections while it loads; open them in its"
                                + " server function or in onStart. Alternatively, set"
                                + " `start: ordinary` to turn off forking"))));
        return all.stream().limit(Troubles.MOST).toList();
    }

    // ---- keeping them

    private void run(Node node) {
        Cadence cadence = new Cadence();
        try {
            while (!Thread.currentThread().isInterrupted()) {
                boolean any = false;
                try {
                    any = look(node);
                } catch (RuntimeException broken) {
                    log.error("could not check the parent processes from which sessions are forked", broken);
                }
                Thread.sleep(any ? LOOK_EVERY : cadence.pause(REST));
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /// @return whether there is anything to look after
    private boolean look(Node node) throws InterruptedException {
        Set<AppId> kept = new HashSet<>();
        boolean draining = views.current().nodes().stream().anyMatch(NodeFacts::draining);
        for (AppCatalog.Entry entry : draining ? List.<AppCatalog.Entry>of() : appCatalog.entries()) {
            App app = entry.app();
            KindDriver driver = agentParts.kinds().get(app.kind());
            if (driver == null || driver.forking(app).isEmpty()) continue;
            Optional<List<String>> files = entry.obstacle().isPresent() ? Optional.empty() : agentParts.filesOf(app);
            Optional<String> loaded = files.flatMap(seen -> loaded(app, driver, seen));
            // what can't be started just now keeps its parent
            if (loaded.isPresent() || files.isEmpty()) kept.add(app.id());
            if (loaded.isPresent()) keep(app, loaded.get(), node);
        }
        attempts.keySet().retainAll(kept);
        List<Session> left = live(one -> one.owner().is(Role.ITSELF) && !kept.contains(one.app()));
        for (Session parent : left) retire(parent, Instant.MAX, node);
        return !kept.isEmpty() || !left.isEmpty();
    }

    private void keep(App app, String loaded, Node node) throws InterruptedException {
        List<Session> all = live(app.id());
        Instant oldest = agentParts.time().instant().minus(MOST_AGE);
        List<Session> good = all.stream()
                .filter(one -> LoadedKeys.match(Role.ITSELF, one.key(), loaded)
                        && one.since().isAfter(oldest))
                .toList();
        // sessions that began before it answered may still have asked another
        Instant served = good.stream()
                .filter(one -> one.state() instanceof Ready)
                .map(one -> answered(one).orElse(one.since().plus(app.startTimeout())))
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
        for (Session parent : all) if (!good.contains(parent)) retire(parent, served, node);
        if (good.isEmpty() && all.size() < MOST) begin(app, loaded, all, node);
    }

    /// @param served from then on sessions came from another
    private void retire(Session parent, Instant served, Node node) throws InterruptedException {
        boolean needed = !live(one -> one.app().equals(parent.app())
                        && !one.owner().is(Role.ITSELF)
                        && !begun(one).isBefore(parent.since())
                        && begun(one).isBefore(served))
                .isEmpty();
        if (needed || parent.state() instanceof Draining) return;
        log.info(
                "stopping a parent process that is no longer needed to start new sessions app={} session={}",
                parent.app(),
                parent.id());
        node.stop(parent.id(), OUT_OF_DATE);
    }

    private Optional<Instant> answered(Session parent) {
        return Optional.ofNullable(agentParts.runtimes().get(parent.id()))
                .flatMap(runtime -> runtime.record().readyAt());
    }

    /// A warm one may have got its user much later.
    private Instant begun(Session session) {
        return Optional.ofNullable(agentParts.runtimes().get(session.id()))
                .map(runtime -> runtime.record().begun())
                .orElse(session.since());
    }

    private void begin(App app, String loaded, List<Session> others, Node node) throws InterruptedException {
        Attempt last = attempts.getOrDefault(app.id(), none(loaded));
        if (!last.loaded().equals(loaded)) last = none(loaded);
        if (last.begun().isPresent()) last = after(app.id(), last, last.begun().get());
        attempts.put(app.id(), last);
        if (last.refusal().isPresent() || System.nanoTime() - last.notBefore() < 0) return;
        Set<SessionKey> taken = others.stream().map(Session::key).collect(Collectors.toSet());
        SessionKey key = IntStream.range(0, MOST)
                .mapToObj(number -> LoadedKeys.of(Role.ITSELF, app.id(), loaded, number))
                .filter(free -> !taken.contains(free))
                .findFirst()
                .orElseThrow();
        switch (node.begin(key, app.neverIdle())) {
            case Begun.Granted(var session) -> began(app.id(), last, session);
            case Begun.Existing(var session) -> began(app.id(), last, session);
            case Begun.Full(var shortage, var later) -> failed(app.id(), last, List.of(shortage));
            case Begun.Limited limited ->
                throw new IllegalStateException(
                        "the agent unexpectedly reported that a quota was exceeded: " + limited);
            case Begun.Draining() -> {}
            case Begun.Impossible(var cause) -> failed(app.id(), last, List.of(cause));
            case Begun.Waiting waiting ->
                throw new IllegalStateException(
                        "the agent unexpectedly put the start request in the waiting queue: " + waiting);
        }
    }

    /// The parent that was begun last is to be replaced: for its age, or because it ended.
    private Attempt after(AppId app, Attempt last, SessionId begun) {
        Optional<Session> parent = views.current().session(begun);
        if (parent.filter(one -> one.state().isLive()).isPresent()) return none(last.loaded());
        boolean settled = parent.filter(one -> one.state() instanceof Ended ended
                        && one.since().plus(RestartBackoff.SETTLED).isBefore(ended.at()))
                .isPresent();
        return failed(app, settled ? none(last.loaded()) : last, ended(begun));
    }

    /// Files that are being copied aren't loaded half: the next look must find the same.
    private static Attempt none(String loaded) {
        return new Attempt(
                loaded,
                Optional.empty(),
                0,
                System.nanoTime() + LOOK_EVERY.dividedBy(2).toNanos(),
                Optional.empty());
    }

    private void began(AppId app, Attempt last, Session session) {
        log.info("starting parent process app={} session={}", app, session.id());
        attempts.put(
                app,
                new Attempt(
                        last.loaded(), Optional.of(session.id()), last.failures(), last.notBefore(), Optional.empty()));
    }

    /// What it said last.
    private List<String> ended(SessionId id) {
        return views.current()
                .session(id)
                .map(Session::state)
                .filter(Ended.class::isInstance)
                .map(state -> switch (((Ended) state).end()) {
                    case End.Failed(var cause, var lines) -> lines.isEmpty() ? List.of(cause) : lines;
                    case End.Exited(var status, var lines) -> lines;
                    case End.Stopped _, End.Idle _, End.Lost _ -> List.<String>of();
                })
                .orElse(List.of());
    }

    private Attempt failed(AppId app, Attempt last, List<String> lines) {
        Optional<String> refusal = lines.stream()
                .filter(line -> line.startsWith(Forking.REFUSED))
                .map(line -> line.substring(Forking.REFUSED.length()))
                .findFirst();
        int failures = last.failures() + 1;
        Duration pause = RestartBackoff.pause(failures);
        log.warn(
                "could not start parent process app={} failures={} because=\"{}\"",
                app,
                failures,
                refusal.orElse(lines.isEmpty() ? "the process exited" : lines.getLast()));
        Attempt next =
                new Attempt(last.loaded(), Optional.empty(), failures, System.nanoTime() + pause.toNanos(), refusal);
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
        thread.interrupt();
        try {
            thread.join(Duration.ofSeconds(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
