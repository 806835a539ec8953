package org.carrel.session.agent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.app.Warm;
import org.carrel.domain.node.RestartBackoff;
import org.carrel.domain.node.Restock;
import org.carrel.domain.session.End;
import org.carrel.domain.session.LoadedKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.user.Owner.Role;
import org.carrel.session.kind.KindDriver;
import org.carrel.launch.LaunchException;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.Begun;
import org.carrel.base.Cadence;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.base.Troubles;
import org.carrel.cluster.view.Views;
import org.carrel.session.WarmWanted;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this node's share of warm sessions: started, ready, and nobody's until a user claims one (docs/adr/0032). What
/// each has loaded stands in its key, so nothing has to be remembered over a restart.
final class WarmKeeper implements Troubles, AutoCloseable {
    private static final Duration LOOK_EVERY = Duration.ofMillis(250);
    /// Apps' files are looked at so often: who changes them gets the new ones that much later at most.
    private static final Duration READ_EVERY = Duration.ofSeconds(1);

    /// while no app here has warm sessions
    private static final Duration REST = Duration.ofSeconds(5);
    /// after which a full node is asked again
    private static final Duration FULL = Duration.ofSeconds(5);

    /// so often one after the other, changed files are no accident
    private static final int RESTLESS = 3;

    private static final End NOT_NEEDED = new End.Stopped("this node: nobody had claimed it, and it was to go");
    private static final Logger log = LoggerFactory.getLogger(WarmKeeper.class);

    /// What it does with the node.
    interface Node {
        Begun begin(SessionKey key, App app) throws InterruptedException;

        /// unless it has been claimed meanwhile
        void retire(SessionId id, End because) throws InterruptedException;
    }

    /// @param loaded what a session of the app would load now
    /// @param parent what a parent must have loaded that sessions are forked from; empty: they aren't
    /// @param still  it was the same a look ago: files that are being copied aren't loaded half
    private record Kept(App app, Warm warm, String loaded, Optional<String> parent, boolean still) {}

    /// @param spared apps that can't be started just now: what waits of them stays
    private record Shelf(Map<AppId, Kept> kept, Set<AppId> spared) {}

    /// @param failures  one after the other
    /// @param notBefore nanoseconds of `System.nanoTime`
    /// @param why       a sentence; empty where it's only full
    private record Setback(int failures, long notBefore, String why) {}

    private final AgentParts agentParts;
    private final Views views;
    private final AppCatalog appCatalog;
    private final ParentKeeper parentKeeper;
    private final Map<AppId, Setback> setbacks = new ConcurrentHashMap<>();
    /// those that have not been ready yet
    private final Map<SessionId, AppId> begun = new HashMap<>();
    private volatile Shelf shelf = new Shelf(Map.of(), Set.of());
    private long read = System.nanoTime() - READ_EVERY.toNanos();
    private Thread thread = Thread.ofVirtual().unstarted(() -> {});

    WarmKeeper(AgentParts agentParts, Views views, AppCatalog appCatalog, ParentKeeper parentKeeper) {
        this.parentKeeper = parentKeeper;
        this.agentParts = agentParts;
        this.views = views;
        this.appCatalog = appCatalog;
    }

    void open(Node node, WarmWanted wanted) {
        shelf = read(_ -> true); // the first user after a restart gets one of those that are there
        thread = Thread.ofVirtual().name("agent warm").start(() -> run(node, wanted));
    }

    /// What a session must have loaded that was begun for anybody, to be given to a user now: none has what a user
    /// chooses for themselves. For those who share one
    /// it is looked up each time, so that nobody sits alone because nobody has looked yet.
    Optional<String> loaded(App app) {
        KindDriver driver = agentParts.kinds().get(app.kind());
        return app.launching().seats() > 1 && driver != null
                ? agentParts.filesOf(app).map(files -> loaded(app, driver, files))
                : Optional.ofNullable(shelf.kept().get(app.id()))
                        .filter(kept -> kept.app().choices().equals(app.choices()))
                        // a trial or a preview is of another version than the warm ones
                        .filter(kept -> kept.app()
                                .launching()
                                .published()
                                .equals(app.launching().published()))
                        .map(Kept::loaded);
    }

    @Override
    public List<Trouble> present() {
        List<Trouble> all = new ArrayList<>();
        setbacks.forEach((app, setback) -> {
            if (!setback.why().isEmpty())
                all.add(new Trouble(
                        "warm",
                        "could not start sessions in advance for the app " + app + ": " + setback.why(),
                        "start a session of the app and check its log; make"
                                + " sure the app does not write to its own directory"));
        });
        return all.stream().limit(Troubles.MOST).toList();
    }

    private void run(Node node, WarmWanted wanted) {
        Cadence cadence = new Cadence();
        try {
            while (!Thread.currentThread().isInterrupted()) {
                boolean any = true;
                try {
                    any = look(node, wanted);
                } catch (RuntimeException broken) {
                    log.error("could not check warm sessions", broken);
                }
                Thread.sleep(any ? LOOK_EVERY : cadence.pause(REST));
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /// @return whether there is anything to look after
    private boolean look(Node node, WarmWanted wanted) throws InterruptedException {
        if (System.nanoTime() - read >= READ_EVERY.toNanos()) {
            Map<AppId, Kept> before = shelf.kept();
            shelf = read(now -> Optional.ofNullable(before.get(now.app().id()))
                    .filter(it -> it.loaded().equals(now.loaded()))
                    .isPresent());
            read = System.nanoTime();
        }
        Map<AppId, Kept> now = shelf.kept();
        setbacks.keySet().retainAll(now.keySet());
        notice();
        Set<AppId> spared = shelf.spared();
        List<Session> left = live(one -> !now.containsKey(one.app()) && !spared.contains(one.app()));
        for (Session session : left) node.retire(session.id(), NOT_NEEDED);
        for (Kept app : now.values()) {
            OptionalInt share = wanted.of(app.app());
            if (share.isPresent()) restock(app, share.getAsInt(), node);
        }
        return !now.isEmpty() || !left.isEmpty();
    }

    /// @param isStill whether it was the same before
    private Shelf read(Predicate<Kept> isStill) {
        Map<AppId, Kept> all = new LinkedHashMap<>();
        Set<AppId> spared = new HashSet<>();
        boolean draining = views.current().nodes().stream().anyMatch(NodeFacts::draining);
        for (AppCatalog.Entry entry : draining ? List.<AppCatalog.Entry>of() : appCatalog.entries()) {
            App app = entry.app().chosen(Selection.NONE);
            Optional<Warm> warm = app.launching().warm();
            KindDriver driver = agentParts.kinds().get(app.kind());
            if (warm.isEmpty() || driver == null) continue;
            Optional<List<String>> seen = entry.obstacle().isPresent() ? Optional.empty() : agentParts.filesOf(app);
            if (seen.isEmpty()) {
                spared.add(app.id());
                continue;
            }
            List<String> files = seen.get();
            Kept kept = new Kept(
                    app, warm.get(), loaded(app, driver, files), parentKeeper.loaded(app, driver, files), true);
            boolean still = isStill.test(kept);
            all.put(app.id(), new Kept(app, kept.warm(), kept.loaded(), kept.parent(), still));
        }
        return new Shelf(all, spared);
    }

    /// What can't be planned has nothing to load: the first start will say why.
    private String loaded(App app, KindDriver driver, List<String> files) {
        try {
            return AppFingerprint.digest(
                    agentParts.settings().node(),
                    app,
                    driver,
                    agentParts.launcher(app).edition(app),
                    files);
        } catch (IllegalArgumentException | LaunchException unplanned) {
            return "0";
        }
    }

    private void restock(Kept app, int wanted, Node node) throws InterruptedException {
        List<Session> present = live(one -> one.app().equals(app.app().id()));
        Restock restock = Restock.of(
                present,
                app.loaded(),
                app.warm().ttl(),
                wanted,
                agentParts.time().instant());
        for (SessionId id : restock.retire()) node.retire(id, NOT_NEEDED);
        Setback setback = setbacks.get(app.app().id());
        if (restock.begin() == 0 || setback != null && System.nanoTime() - setback.notBefore() < 0) return;
        if (!app.still() || present.stream().anyMatch(one -> isOutdatedSoon(one, app))) {
            restless(app.app().id());
            return;
        }
        if (app.parent()
                .filter(loaded -> parentKeeper.isAwaited(app.app().id(), loaded))
                .isPresent()) return;
        Set<SessionKey> taken = present.stream().map(Session::key).collect(Collectors.toSet());
        for (int i = 0; i < restock.begin() && mayStart(); i++) {
            SessionKey key = IntStream.range(0, 1000)
                    .mapToObj(number -> LoadedKeys.of(Role.WARM, app.app().id(), app.loaded(), number))
                    .filter(taken::add)
                    .findFirst()
                    .orElseThrow();
            if (!begin(key, app.app(), node)) return;
        }
    }

    /// Whether the app's files have changed since it began, a moment ago.
    private boolean isOutdatedSoon(Session session, Kept app) {
        return !(session.state() instanceof Draining)
                && !LoadedKeys.match(Role.WARM, session.key(), app.loaded())
                && session.since().isAfter(agentParts.time().instant().minus(RestartBackoff.SETTLED));
    }

    /// An app that writes into its own directory would otherwise begin and end without rest, or never begin.
    private void restless(AppId app) {
        int failures = failures(app) + 1;
        String why = failures < RESTLESS ? "" : "the files in the app's directory keep changing";
        later(app, RestartBackoff.pause(failures), failures, why);
    }

    /// Those on their way never fill the start gate for longer than one start takes: users wait behind them.
    private boolean mayStart() {
        int starting = 0;
        for (Session session : views.current().sessions().values()) {
            boolean waits = session.state() instanceof Reserved;
            if (waits && !session.owner().is(Role.WARM)) return false;
            if (waits || session.state() instanceof Starting) starting++;
        }
        return starting < agentParts.settings().capacity().starts();
    }

    private boolean begin(SessionKey key, App app, Node node) throws InterruptedException {
        switch (node.begin(key, app)) {
            case Begun.Granted(var session) -> {
                begun.put(session.id(), app.id());
                return true;
            }
            case Begun.Existing _ -> {
                return true;
            }
            case Begun.Full _, Begun.Draining _ -> later(app.id(), FULL, 0, "");
            case Begun.Impossible(var why) -> failed(app.id(), why);
            case Begun.Limited limited ->
                throw new IllegalStateException(
                        "the agent unexpectedly reported that a quota was exceeded: " + limited);
            case Begun.Waiting waiting ->
                throw new IllegalStateException(
                        "the agent unexpectedly put the start request in the waiting queue: " + waiting);
        }
        return false;
    }

    /// What has become of those that were begun.
    private void notice() {
        Set<SessionId> over = new HashSet<>();
        begun.forEach((id, app) -> {
            Optional<Session> session = views.current().session(id);
            if (session.isEmpty()) over.add(id);
            else if (hasProved(session.get())) {
                setbacks.remove(app);
                over.add(id);
            } else if (session.get().state() instanceof Ended(var end, var at)) {
                if (!(end instanceof End.Stopped)) failed(app, end.sentence());
                over.add(id);
            }
        });
        begun.keySet().removeAll(over);
    }

    /// By a user who has it, or by time: some apps die just after they answered.
    private boolean hasProved(Session session) {
        return session.state() instanceof Ready
                && (!session.owner().is(Role.WARM)
                        || !session.since().isAfter(agentParts.time().instant().minus(RestartBackoff.SETTLED)));
    }

    private int failures(AppId app) {
        return Optional.ofNullable(setbacks.get(app)).map(Setback::failures).orElse(0);
    }

    private void failed(AppId app, String why) {
        int failures = failures(app) + 1;
        log.warn("could not start warm session app={} failures={} because=\"{}\"", app, failures, why);
        later(app, RestartBackoff.pause(failures), failures, why);
    }

    private void later(AppId app, Duration pause, int failures, String why) {
        setbacks.put(app, new Setback(failures, System.nanoTime() + pause.toNanos(), why));
    }

    private List<Session> live(Predicate<Session> which) {
        return views.current().sessions().values().stream()
                .filter(one -> one.owner().is(Role.WARM) && one.state().isLive() && which.test(one))
                .toList();
    }

    @Override
    public void close() {
        if (!thread.isAlive()) return;
        thread.interrupt();
        try {
            thread.join(Duration.ofSeconds(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
