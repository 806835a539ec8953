package org.carrel.session.agent.warm;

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
import org.carrel.domain.app.Selection;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.node.RestartBackoff;
import org.carrel.domain.node.WarmSessionPlan;
import org.carrel.domain.session.End;
import org.carrel.domain.session.PreloadedSessionKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner.Role;
import org.carrel.launch.AppImages;
import org.carrel.launch.LaunchException;
import org.carrel.session.StartResult;
import org.carrel.session.WarmSessionTarget;
import org.carrel.session.agent.source.AppFileListings;
import org.carrel.session.agent.source.AppFingerprint;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.SessionPackages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Maintains this node's share of the cluster's warm sessions. A warm session is started in advance and assigned to a
/// user later (docs/adr/0032).
///
/// Each warm session's key contains the `AppFingerprint`. After Carrel restarts, the keys show which warm sessions are
/// up to date, so this class stores nothing on disk.
public final class WarmSessionSupervisor implements AlertSource, AutoCloseable {
    private static final AlertType START_FAILED = AlertType.warning(
                    "warm.start-failed",
                    "could not start sessions in advance for the app {app}: {cause}",
                    "start a session of the app and check its log; make sure the app does not write to its own directory")
            .per("app")
            .clusterWide();

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
    /// The interval between scans of the apps' files, and therefore the longest delay before a change is noticed.
    private static final Duration SCAN_INTERVAL = Duration.ofSeconds(1);

    /// The interval between checks while no app on this node uses warm sessions.
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);
    /// The retry delay after a warm session could not start because the node was full.
    private static final Duration NODE_FULL_DELAY = Duration.ofSeconds(5);
    private static final Duration OUTGROWN_DELAY = Duration.ofMinutes(1);

    /// An alert is raised when changes to an app's files have postponed its warm sessions this many times in a row.
    private static final int CHANGES_BEFORE_ALERT = 3;

    private static final End NOT_NEEDED = new End.Stopped(
            Message.of("end.unclaimed", "stopped by this node: nobody had claimed it, and it was to go"));
    private static final Logger log = LoggerFactory.getLogger(WarmSessionSupervisor.class);

    /// The node operations that the supervisor needs.
    public interface Node {
        StartResult start(SessionKey key, App app) throws InterruptedException;

        /// Stops a warm session unless a user has claimed it in the meantime.
        void retire(SessionId id, End reason) throws InterruptedException;
    }

    /// An app that has warm sessions.
    /// @param fingerprint the fingerprint of the app version that a new session would load
    /// @param parentFingerprint the fingerprint that the parent process must have, or empty if sessions are not
    ///     forked
    /// @param unchanged whether the previous scan of the app's files found the same fingerprint. If not, the files
    ///     may be only partly copied and must not be loaded yet
    private record WarmApp(
            App app,
            WarmSessionRules warm,
            String fingerprint,
            Optional<String> parentFingerprint,
            boolean unchanged) {}

    /// @param unavailable the apps that temporarily cannot be started, whose existing warm sessions are kept
    private record AppScan(Map<AppId, WarmApp> apps, Set<AppId> unavailable) {}

    /// The retry state of an app whose warm sessions could not start.
    /// @param failures the number of consecutive failures
    /// @param notBefore the earliest time of the next attempt, as a `System.nanoTime` value
    /// @param reason the alert message. It is empty if no alert is needed, for example if the node is merely full
    private record Backoff(int failures, long notBefore, String reason) {}

    private final AgentContext agentContext;
    private final AppFileListings listings;
    private final Views views;
    private final AppCatalog appCatalog;
    private final ForkParentSupervisor parentSupervisor;
    private final Map<AppId, Backoff> backoffs = new ConcurrentHashMap<>();
    /// The recently started sessions that are not yet known to be stable.
    private final Map<SessionId, AppId> recentStarts = new HashMap<>();
    private volatile AppScan lastScan = new AppScan(Map.of(), Set.of());
    private long lastScanNanos = System.nanoTime() - SCAN_INTERVAL.toNanos();
    private Optional<Loop> loop = Optional.empty();

    public WarmSessionSupervisor(
            AgentContext agentContext, Views views, AppCatalog appCatalog, ForkParentSupervisor parentSupervisor) {
        this.parentSupervisor = parentSupervisor;
        this.agentContext = agentContext;
        this.listings = agentContext.newFileListings();
        this.views = views;
        this.appCatalog = appCatalog;
    }

    public void open(Node node, WarmSessionTarget wanted) {
        // Scan now, so that the first user after a restart can claim an existing warm session.
        lastScan = scanApps(_ -> true);
        Loop.Round round =
                () -> reconcile(node, wanted) ? Trigger.after(CHECK_INTERVAL) : Trigger.cadence(IDLE_INTERVAL);
        loop = Optional.of(Loop.of("agent warm", CHECK_INTERVAL, round).start());
    }

    /// Returns the fingerprint that a warm or shared session must have to be assigned to a user now.
    /// WarmSessionRules sessions never match a request with non-default options. For shared sessions, the
    /// fingerprint is computed on every call, so that a pending scan never causes a user to get a separate process.
    public Optional<String> fingerprint(App app) {
        KindDriver driver = agentContext.kinds().get(app.kind());
        return app.launching().seats() > 1 && driver != null
                ? agentContext.filesOf(app).map(files -> fingerprint(app, driver, files))
                : Optional.ofNullable(lastScan.apps().get(app.id()))
                        .filter(kept -> kept.app().choices().equals(app.choices()))
                        // The app's packages may have changed since the last scan.
                        .filter(kept ->
                                SessionPackages.environments(kept.app()).equals(SessionPackages.environments(app)))
                        // A trial or preview uses a different version than the warm sessions.
                        .filter(kept -> kept.app()
                                .launching()
                                .published()
                                .equals(app.launching().published()))
                        .map(WarmApp::fingerprint);
    }

    @Override
    public List<Alert> activeAlerts() {
        List<Alert> all = new ArrayList<>();
        backoffs.forEach((app, backoff) -> {
            if (!backoff.reason().isEmpty()) all.add(START_FAILED.with("app", app, "cause", backoff.reason()));
        });
        return all.stream().limit(AlertSource.MAX_ALERTS).toList();
    }

    /// Starts and stops warm sessions as needed.
    /// @return whether there are any apps or warm sessions to supervise
    private boolean reconcile(Node node, WarmSessionTarget wanted) throws InterruptedException {
        if (System.nanoTime() - lastScanNanos >= SCAN_INTERVAL.toNanos()) {
            Map<AppId, WarmApp> before = lastScan.apps();
            lastScan = scanApps(now -> Optional.ofNullable(before.get(now.app().id()))
                    .filter(it -> it.fingerprint().equals(now.fingerprint()))
                    .isPresent());
            lastScanNanos = System.nanoTime();
        }
        Map<AppId, WarmApp> now = lastScan.apps();
        backoffs.keySet().retainAll(now.keySet());
        checkRecentStarts();
        Set<AppId> unavailable = lastScan.unavailable();
        List<Session> left = live(one -> !now.containsKey(one.app()) && !unavailable.contains(one.app()));
        for (Session session : left) node.retire(session.id(), NOT_NEEDED);
        for (WarmApp app : now.values()) {
            OptionalInt share = wanted.of(app.app());
            if (share.isPresent()) restock(app, share.getAsInt(), node);
        }
        return !now.isEmpty() || !left.isEmpty();
    }

    /// @param isUnchanged tests whether an app's fingerprint is unchanged since the previous scan
    private AppScan scanApps(Predicate<WarmApp> isUnchanged) {
        Map<AppId, WarmApp> all = new LinkedHashMap<>();
        Set<AppId> unavailable = new HashSet<>();
        boolean draining = views.current().nodes().stream().anyMatch(NodeFacts::draining);
        for (AppCatalog.Entry entry : draining ? List.<AppCatalog.Entry>of() : appCatalog.entries()) {
            App app = entry.app().withSelection(Selection.NONE);
            Optional<WarmSessionRules> warm = app.launching().warm();
            KindDriver driver = agentContext.kinds().get(app.kind());
            if (warm.isEmpty() || driver == null) continue;
            Optional<List<String>> seen = entry.problem().isPresent() ? Optional.empty() : listings.of(app);
            if (seen.isEmpty()) {
                unavailable.add(app.id());
                continue;
            }
            List<String> files = seen.get();
            WarmApp kept = new WarmApp(
                    app,
                    warm.get(),
                    fingerprint(app, driver, files),
                    parentSupervisor.fingerprint(app, driver, files),
                    true);
            boolean unchanged = isUnchanged.test(kept);
            all.put(app.id(), new WarmApp(app, kept.warm(), kept.fingerprint(), kept.parentFingerprint(), unchanged));
        }
        listings.retain(app -> all.containsKey(app) || unavailable.contains(app));
        return new AppScan(all, unavailable);
    }

    /// Returns the app's fingerprint. If the app's launch plan cannot be created, returns a placeholder. The error
    /// is then reported when the first session tries to start.
    private String fingerprint(App app, KindDriver driver, List<String> files) {
        try {
            Optional<String> imageVersion =
                    agentContext.launcher(app).capability(AppImages.class).flatMap(it -> it.contentVersion(app));
            return AppFingerprint.digest(agentContext.settings().node(), app, driver, imageVersion, files);
        } catch (IllegalArgumentException | LaunchException unplanned) {
            return "0";
        }
    }

    private void restock(WarmApp app, int wanted, Node node) throws InterruptedException {
        List<Session> present = live(one -> one.app().equals(app.app().id()));
        WarmSessionPlan restock =
                WarmSessionPlan.of(present, app.fingerprint(), app.warm().ttl(), wanted, agentContext.now());
        for (SessionId id : restock.retire()) node.retire(id, NOT_NEEDED);
        Backoff backoff = backoffs.get(app.app().id());
        if (restock.startCount() == 0 || backoff != null && System.nanoTime() - backoff.notBefore() < 0) return;
        if (!app.unchanged() || present.stream().anyMatch(one -> becameOutdatedQuickly(one, app))) {
            backOffAfterChange(app.app().id());
            return;
        }
        if (app.parentFingerprint()
                .filter(fingerprint ->
                        parentSupervisor.isParentPending(app.app().id(), fingerprint))
                .isPresent()) return;
        Set<SessionKey> taken = present.stream().map(Session::key).collect(Collectors.toSet());
        for (int i = 0; i < restock.startCount() && mayStart(); i++) {
            SessionKey key = IntStream.range(0, 1000)
                    .mapToObj(number ->
                            PreloadedSessionKeys.of(Role.WARM, app.app().id(), app.fingerprint(), number))
                    .filter(taken::add)
                    .findFirst()
                    .orElseThrow();
            if (!start(key, app.app(), node)) return;
        }
    }

    /// Returns whether the session started recently and the app's files have already changed.
    private boolean becameOutdatedQuickly(Session session, WarmApp app) {
        return !(session.state() instanceof Draining)
                && !PreloadedSessionKeys.match(Role.WARM, session.key(), app.fingerprint())
                && session.since().isAfter(agentContext.now().minus(RestartBackoff.RESET_AFTER));
    }

    /// Delays the app's next warm session, because the app's files keep changing. Each change makes the existing
    /// warm sessions outdated. Without the delay, the warm sessions of an app that writes to its own directory
    /// would restart endlessly or never start.
    private void backOffAfterChange(AppId app) {
        int failures = failures(app) + 1;
        String reason = failures < CHANGES_BEFORE_ALERT ? "" : "the files in the app's directory keep changing";
        scheduleRetry(app, RestartBackoff.delay(failures), failures, reason);
    }

    /// Returns whether a warm session can start without entering the queue. Warm sessions must not queue up ahead
    /// of users. A user then waits at most for the startup time of one warm session.
    private boolean mayStart() {
        int starting = 0;
        for (Session session : views.current().sessions().values()) {
            boolean waits = session.state() instanceof Reserved;
            if (waits && !session.owner().is(Role.WARM)) return false;
            if (waits
                    || session.state() instanceof Starting
                            && session.state().queue().isEmpty()) starting++;
        }
        return starting < agentContext.settings().capacity().starts();
    }

    private boolean start(SessionKey key, App app, Node node) throws InterruptedException {
        switch (node.start(key, app)) {
            case StartResult.Granted(var session) -> {
                recentStarts.put(session.id(), app.id());
                return true;
            }
            case StartResult.Existing _ -> {
                return true;
            }
            case StartResult.Full _, StartResult.Draining _ -> scheduleRetry(app.id(), NODE_FULL_DELAY, 0, "");
            case StartResult.Impossible(var reason) -> recordFailure(app.id(), reason.text());
            case StartResult.Limited limited ->
                throw new IllegalStateException(
                        "the agent unexpectedly reported that a quota was exceeded: " + limited);
            case StartResult.Waiting waiting ->
                throw new IllegalStateException(
                        "the agent unexpectedly put the start request in the waiting queue: " + waiting);
        }
        return false;
    }

    /// Updates the backoff state from the outcomes of recently started sessions.
    private void checkRecentStarts() {
        Set<SessionId> finished = new HashSet<>();
        recentStarts.forEach((id, app) -> {
            Optional<Session> session = views.current().session(id);
            if (session.isEmpty()) finished.add(id);
            else if (isStable(session.get())) {
                backoffs.remove(app);
                finished.add(id);
            } else if (session.get().state() instanceof Ended(var end, var at)) {
                if (!(end instanceof End.Stopped)) recordFailure(app, end.sentence());
                else if (!end.equals(NOT_NEEDED) && mayOutgrowItsCharge(app)) scheduleRetry(app, OUTGROWN_DELAY, 0, "");
                finished.add(id);
            }
        });
        recentStarts.keySet().removeAll(finished);
    }

    /// Such a session can fit when it starts, and be evicted once it has loaded. Its replacement would be too.
    private boolean mayOutgrowItsCharge(AppId id) {
        return agentContext.settings().capacity().overcommits()
                && appCatalog
                        .find(id)
                        .filter(it -> it.app().limits().memoryBytes()
                                != it.app().demand().memoryBytes())
                        .isPresent();
    }

    /// Returns whether a warm session counts as successfully started. Being ready is not enough, because some apps
    /// crash just afterwards. The session must also have been assigned to a user, or have run for
    /// `RestartBackoff.RESET_AFTER`.
    private boolean isStable(Session session) {
        return session.state() instanceof Ready
                && (!session.owner().is(Role.WARM)
                        || !session.since().isAfter(agentContext.now().minus(RestartBackoff.RESET_AFTER)));
    }

    private int failures(AppId app) {
        return Optional.ofNullable(backoffs.get(app)).map(Backoff::failures).orElse(0);
    }

    private void recordFailure(AppId app, String reason) {
        int failures = failures(app) + 1;
        log.warn("could not start warm session app={} failures={} reason=\"{}\"", app, failures, reason);
        scheduleRetry(app, RestartBackoff.delay(failures), failures, reason);
    }

    private void scheduleRetry(AppId app, Duration pause, int failures, String reason) {
        backoffs.put(app, new Backoff(failures, System.nanoTime() + pause.toNanos(), reason));
    }

    private List<Session> live(Predicate<Session> which) {
        return views.current().sessions().values().stream()
                .filter(one -> one.owner().is(Role.WARM) && one.state().isLive() && which.test(one))
                .toList();
    }

    @Override
    public void close() {
        loop.ifPresent(Loop::close);
        listings.close();
    }
}
