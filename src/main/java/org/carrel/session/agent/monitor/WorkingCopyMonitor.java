package org.carrel.session.agent.monitor;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.launch.LocalLauncher;
import org.carrel.launch.WorkingCopyRules;
import org.carrel.session.agent.source.AppFileListings;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.storage.SessionRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects apps whose files have changed while sessions run in copies of the old files (docs/adr/0062).
///
/// Only an app's oldest session is compared, because it has missed every change that a later session has missed.
public final class WorkingCopyMonitor implements AlertSource, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(WorkingCopyMonitor.class);
    private static final AlertType OUTDATED = AlertType.warning(
                    "copy.outdated",
                    "the files of the app {app} have changed, but running sessions still use their copies of the old files",
                    "restart these sessions. If running sessions must see such changes, set `working-copy: false` for the app")
            .per("app")
            .clusterWide();
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);

    private final AgentContext agentContext;
    private final Views views;
    private final AppCatalog catalog;
    private final AppFileListings listings;
    private final Map<AppId, Comparison> comparisons = new ConcurrentHashMap<>();
    private final Loop checks = Loop.onDemand("agent working copies", CHECK_INTERVAL, this::checkAll);
    private volatile Map<AppId, SessionRecord> oldestByApp = Map.of();
    private volatile Optional<ViewFollower> follower = Optional.empty();

    /// A comparison starts a process, so its result is kept while the session and the app's files stay the same.
    private record Comparison(SessionId session, List<String> listing, List<String> changed, Instant retryAt) {}

    public WorkingCopyMonitor(AgentContext agentContext, Views views, AppCatalog catalog) {
        this.agentContext = agentContext;
        this.views = views;
        this.catalog = catalog;
        this.listings = agentContext.newFileListings();
    }

    public void open() {
        follower = Optional.of(ViewFollower.atMostEverySecond("agent copied sessions", views.followSessions(), _ -> {
            oldestByApp = oldestCopies();
            if (!oldestByApp.isEmpty()) checks.request();
        }));
    }

    public List<String> changedOriginals(AppId app) {
        Comparison comparison = comparisons.get(app);
        return comparison == null ? List.of() : comparison.changed();
    }

    @Override
    public List<Alert> activeAlerts() {
        return comparisons.keySet().stream()
                .filter(app -> !changedOriginals(app).isEmpty())
                .limit(MAX_ALERTS)
                .map(app -> OUTDATED.with("app", app))
                .toList();
    }

    /// @return whether any session has a copy
    private boolean checkAll() {
        Map<AppId, SessionRecord> sessions = oldestByApp;
        comparisons.keySet().retainAll(sessions.keySet());
        listings.retain(sessions::containsKey);
        sessions.forEach(this::check);
        return !sessions.isEmpty();
    }

    /// Leaves out published apps, because a published version never changes.
    private Map<AppId, SessionRecord> oldestCopies() {
        Map<AppId, SessionRecord> oldest = new HashMap<>();
        views.current().sessions().values().stream()
                .filter(session -> session.state() instanceof SessionState.Ready
                        && session.publishedApp().isEmpty())
                .flatMap(session -> agentContext.recordOf(session.id()).stream())
                .sorted(Comparator.comparing(SessionRecord::startedAt))
                .forEachOrdered(record -> {
                    if (!oldest.containsKey(record.key().app()) && hasCopy(record.id()))
                        oldest.put(record.key().app(), record);
                });
        return oldest;
    }

    private boolean hasCopy(SessionId id) {
        return agentContext.launcherOf(id) instanceof LocalLauncher launcher
                && launcher.hasFile(id, WorkingCopyRules.SCRIPT);
    }

    private void check(AppId app, SessionRecord session) {
        Optional<List<String>> listing = catalog.definition(app).flatMap(listings::of);
        Comparison last = comparisons.get(app);
        boolean isCurrent = last != null
                && last.session().equals(session.id())
                && listing.equals(Optional.of(last.listing()))
                && agentContext.now().isBefore(last.retryAt());
        if (listing.isEmpty()
                || isCurrent
                || !(agentContext.launcherOf(session.id()) instanceof LocalLauncher launcher)) return;
        try {
            List<String> changed = launcher.changedOriginals(session.handle().orElseThrow());
            comparisons.put(app, new Comparison(session.id(), listing.get(), changed, Instant.MAX));
        } catch (IOException | RuntimeException failed) {
            log.info("could not compare a working copy session={} cause={}", session.id(), failed.toString());
            Instant retryAt = agentContext.now().plus(RETRY_INTERVAL);
            comparisons.put(app, new Comparison(session.id(), listing.get(), changedOriginals(app), retryAt));
        }
    }

    @Override
    public void close() {
        follower.ifPresent(ViewFollower::close);
        checks.close();
        listings.close();
    }
}
