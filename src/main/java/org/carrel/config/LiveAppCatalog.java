package org.carrel.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.audit.Audit;
import org.carrel.base.file.FileTimeoutException;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.file.watch.FileWatch;
import org.carrel.base.file.watch.WatchedPaths;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.config.catalog.LiveBranding;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.portal.Branding;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.route.ServiceAddresses;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the current apps and the portal's branding. Apps come from the settings file and the apps directory.
///
/// A single thread reloads these files within about a second of a change. If a change is invalid, the last
/// valid state stays in effect, and `lastProblem` reports the errors.
public final class LiveAppCatalog implements AppCatalog, LiveBranding, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LiveAppCatalog.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /// How long the files must stay unchanged before they are read, to avoid reading a partly written file.
    private static final Duration SETTLE_TIME = Duration.ofMillis(200);
    private static final int SETTLE_TRIES = 25;
    private static final Duration PROBLEM_CACHE_TTL = Duration.ofSeconds(30);
    private static final Duration DIRECTORY_TIMEOUT = Duration.ofSeconds(2);
    /// The timeout for checking whether an app can start. The check may have to run R.
    private static final Duration PROBLEM_CHECK_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(20);

    /// Only the watcher changes this field, so that one reload never mixes two revisions.
    private volatile Configuration configuration;

    private volatile Configuration nextConfiguration;
    private final Function<App, Optional<String>> problemCheck;
    private final Function<Owner, Set<String>> groups;
    private final InstantSource time;
    private final Audit audit;

    private final BlockingQueue<CompletableFuture<SettingsReport>> reloadRequests = new ArrayBlockingQueue<>(16);
    /// The cached results of checking whether each app can start. The key is the app's ID, because hashing a whole
    /// app is expensive and several threads look up every app each second.
    private final ConcurrentHashMap<AppId, CachedCheck> checkCache = new ConcurrentHashMap<>();
    private final FileTimeouts files = new FileTimeouts();
    private final FileWatch fileWatch = new FileWatch(this::selectFiles);
    private final Loop watcher = Loop.of("catalogue", POLL_INTERVAL, this::poll).onPlatformThread();
    /// The first poll always reloads, so that changes made since the initial load are not missed.
    private String lastFingerprint = "";
    private final RewrittenFiles rewritten;

    /// The apps that are no longer offered, although the missing end of the settings file still defines them.
    private Set<AppId> removedApps = Set.of();

    private volatile OutdatedSettings outdated = OutdatedSettings.NONE;
    private final List<Runnable> reloadListeners = new CopyOnWriteArrayList<>();
    private volatile List<Path> unreadableDirectories = List.of();
    private volatile State state;
    private volatile Inputs inputs = new Inputs(Set.of(), true);

    /// @param settings the settings, which include only the apps of the settings file
    /// @param directoryApps the apps of the apps directory, by ID
    /// @param problem the report of the last reload if it had errors, otherwise empty
    private record State(
            Settings settings,
            Map<AppId, App> directoryApps,
            List<App> apps,
            Map<AppId, App> byId,
            Set<AppId> appIds,
            ServiceAddresses services,
            Optional<SettingsReport> problem) {
        Settings.Catalog catalog() {
            return settings.catalog();
        }

        boolean hasSameApps(State other) {
            return apps.equals(other.apps)
                    && catalog().machines().equals(other.catalog().machines());
        }

        String ids() {
            return Stream.concat(
                            apps.stream().map(App::id),
                            catalog().machines().stream().map(MachineApp::id))
                    .map(AppId::value)
                    .collect(Collectors.joining(","));
        }
    }

    /// The files and directories that the settings and apps depend on.
    /// @param areValid false while the settings file has errors. In that case, `paths` also includes the paths from
    ///     earlier loads
    public record Inputs(Set<Path> paths, boolean areValid) {}

    private record CachedCheck(App app, Optional<String> startProblem, Instant at) {}

    private LiveAppCatalog(
            Configuration configuration,
            Settings settings,
            Function<App, Optional<String>> problemCheck,
            Function<Owner, Set<String>> groups,
            InstantSource time,
            Audit audit) {
        this.audit = audit;
        this.groups = groups;
        this.configuration = configuration;
        this.nextConfiguration = configuration;
        this.problemCheck = problemCheck;
        this.time = time;
        this.rewritten = new RewrittenFiles(time);
        if (readsOwnFile()) {
            SettingsReport.Collector findings = new SettingsReport.Collector();
            SettingsTree.Fields content = configuration.readFile(findings);
            rewritten.complete(
                    configuration.path(), configuration.startupFile().orElse(content), "", findings.endsWithinLine());
        }
        this.state = withDirectory(settings, Map.of(), Optional.empty(), new SettingsReport.Collector());
    }

    /// Creates the catalog and starts watching the files.
    /// @param settings the settings that were just loaded from `configuration`
    /// @param problemCheck returns the reason why an app cannot start on this node; it may block, and is called at
    ///     most every 30 seconds for each app
    /// @param groups returns a user's current groups without blocking
    /// @param audit records every reload that finds a change
    public static LiveAppCatalog open(
            Configuration configuration,
            Settings settings,
            Function<App, Optional<String>> problemCheck,
            Function<Owner, Set<String>> groups,
            InstantSource time,
            Audit audit) {
        LiveAppCatalog catalog = new LiveAppCatalog(configuration, settings, problemCheck, groups, time, audit);
        catalog.watcher.startAfter(Trigger.event(catalog::awaitChange));
        return catalog;
    }

    @Override
    public List<Entry> entries() {
        return state.apps().stream()
                .map(app -> new Entry(app, startProblem(app).map(Message::plain)))
                .toList();
    }

    @Override
    public Set<AppId> ids() {
        return state.appIds();
    }

    @Override
    public Optional<App> definition(AppId id) {
        return Optional.ofNullable(state.byId().get(id));
    }

    @Override
    public Optional<Entry> find(AppId id) {
        return Optional.ofNullable(state.byId().get(id))
                .map(app -> new Entry(app, startProblem(app).map(Message::plain)));
    }

    @Override
    public List<MachineApp> machines() {
        return state.catalog().machines().stream()
                .map(app -> app.withAudience(outdated.restrict(app.id(), app.audience())))
                .toList();
    }

    @Override
    public Allowance allowance(App app, Owner user) {
        return state.catalog().groups().of(app, user, groups.apply(user));
    }

    @Override
    public Optional<String> quotaGroup(Owner user) {
        return state.catalog().groups().accountingGroup(groups.apply(user));
    }

    @Override
    public Optional<Logo> logo(AppId id) {
        return configuration.logos().of(id);
    }

    @Override
    public Branding branding() {
        return state.catalog().branding();
    }

    @Override
    public Optional<Logo> portalLogo() {
        return branding().logo().flatMap(file -> Logos.at(Path.of(file)));
    }

    /// Returns the last valid settings that were read. They may contain changes that take effect only when Carrel
    /// restarts.
    public Settings settings() {
        return state.settings();
    }

    /// @param listener is called whenever the result of [#settings] may have changed; must not block
    @Override
    public void onReload(Runnable listener) {
        reloadListeners.add(listener);
    }

    /// Returns a consistent snapshot of the current services' addresses.
    public ServiceAddresses services() {
        return state.services();
    }

    /// Returns the errors that prevent the current files from being applied, or empty if the files are valid.
    public Optional<SettingsReport> lastProblem() {
        return state.problem();
    }

    /// Returns the directories in the apps directory that Carrel cannot look into.
    public List<Path> unreadableDirectories() {
        return unreadableDirectories;
    }

    /// Reloads the files immediately, even if they appear unchanged.
    /// @return the errors and warnings about the files
    public SettingsReport reload() throws InterruptedException {
        CompletableFuture<SettingsReport> answer = new CompletableFuture<>();
        if (watcher.isClosed() || !reloadRequests.offer(answer))
            throw new IllegalStateException("the app catalog is closed or busy");
        fileWatch.wake();
        try {
            return answer.get(RELOAD_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            throw new IllegalStateException("could not reload the settings in time", failed);
        }
    }

    /// Returns the files and directories that the settings depend on. The settings are reloaded first, so that the
    /// result matches the settings file on disk.
    public Inputs inputs() throws IOException, InterruptedException {
        awaitReload();
        // A revision is part of the state directory. The node's own files are the source of the next revision.
        if (configuration.revision().isEmpty()) return inputs;
        Set<Path> paths = new HashSet<>(new OwnSettings(configuration).inputs());
        Path stateDirectory = AppsDirectory.realPath(settings().stateDirectory());
        inputs.paths().stream()
                .filter(path -> !AppsDirectory.realPath(path).startsWith(stateDirectory))
                .forEach(paths::add);
        return new Inputs(paths, inputs.areValid());
    }

    /// Replaces the apps and the reloadable settings in one step.
    void switchTo(Configuration other) throws IOException, InterruptedException {
        nextConfiguration = other;
        awaitReload();
    }

    /// Returns the settings on which this node must not base a decision, because it lags behind a revision.
    public OutdatedSettings outdated() {
        return outdated;
    }

    /// Closes the affected apps to everybody but administrators, or opens them again.
    public void setOutdated(OutdatedSettings settings) throws IOException, InterruptedException {
        if (settings.equals(outdated)) return;
        outdated = settings;
        awaitReload();
    }

    private void awaitReload() throws IOException, InterruptedException {
        try {
            reload();
        } catch (IllegalStateException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    @Override
    public void close() {
        watcher.stop();
        fileWatch.close();
    }

    private Trigger poll() throws InterruptedException {
        lastFingerprint = check(lastFingerprint);
        return Trigger.event(this::awaitChange);
    }

    private void awaitChange() throws InterruptedException {
        if (rewritten.isWaiting()) fileWatch.resumePolling();
        if (reloadRequests.isEmpty()) fileWatch.awaitPoll(POLL_INTERVAL);
    }

    /// Reloads if the files have changed, or if a reload was requested.
    /// @return the fingerprint of the files that were last read
    private String check(String seen) throws InterruptedException {
        CompletableFuture<SettingsReport> request = reloadRequests.poll();
        String now = fingerprint();
        if (request == null && now.equals(seen) && !rewritten.needsReload()) return seen;
        // A difference can also come from a temporary read error, whose end causes no event.
        if (!seen.isEmpty() && !now.equals(seen)) fileWatch.resumePolling();
        if (request == null) now = awaitStableFingerprint(now);
        try {
            SettingsReport report = read();
            if (request != null) request.complete(report);
            // Fill the cache now, so that no page request has to wait. Querying R for its packages takes half a second.
            entries();
        } finally {
            // If reading failed, wake the waiting caller instead of letting it time out.
            if (request != null)
                request.completeExceptionally(new IllegalStateException("could not read the settings"));
        }
        return now;
    }

    private String awaitStableFingerprint(String first) throws InterruptedException {
        String before = first;
        for (int attempt = 0; attempt < SETTLE_TRIES; attempt++) {
            Thread.sleep(SETTLE_TIME);
            String now = fingerprint();
            if (now.equals(before)) return now;
            before = now;
        }
        return before;
    }

    private void selectFiles(WatchedPaths paths) {
        paths.addFile(configuration.path());
        new AppsDirectory(state.settings(), configuration).selectFiles(paths);
    }

    private String fingerprint() {
        return AppsDirectory.stamp(configuration.path())
                + new AppsDirectory(state.settings(), configuration).fingerprint();
    }

    private SettingsReport read() {
        Configuration wanted = nextConfiguration;
        boolean isSwitch = !wanted.layer().equals(configuration.layer());
        configuration = wanted;
        State before = state;
        SettingsReport.Collector fileFindings = new SettingsReport.Collector();
        SettingsReport.Collector directoryFindings = new SettingsReport.Collector();
        if (isSwitch) removedApps = Set.of();
        Loaded loaded = readsOwnFile() ? loadOwnFile(fileFindings) : configuration.load(false, fileFindings);
        Settings settings = switch (loaded) {
            case Loaded.Usable usable -> usable.settings();
            case Loaded.Unusable unusable ->
                // An error in the node's own file must not hold back a revision.
                configuration.revision().isPresent()
                                && configuration.loadWithStartupFile() instanceof Loaded.Usable usable
                        ? usable.settings()
                        : before.settings();
        };
        State next = withDirectory(settings, before.directoryApps(), Optional.of(loaded.report()), directoryFindings);
        Set<Path> paths = new HashSet<>(next.problem().isPresent() ? inputs.paths() : Set.of());
        paths.addAll(fileFindings.files());
        paths.addAll(directoryFindings.files());
        paths.add(configuration.logos().directory());
        inputs = new Inputs(Set.copyOf(paths), loaded instanceof Loaded.Usable);
        if (!isSwitch) warnWhenRestartIsNeeded(before.settings(), settings);
        if (!settings.storage()
                .appsDirectory()
                .equals(before.settings().storage().appsDirectory())) fileWatch.resumePolling();
        state = next;
        reloadListeners.forEach(Runnable::run);
        checkCache.keySet().retainAll(next.appIds());
        logChanges(before, next);
        if (!before.problem().equals(next.problem()) || !before.hasSameApps(next)) auditReload(next);
        return next.problem().orElse(loaded.report());
    }

    private boolean readsOwnFile() {
        return configuration.revision().isEmpty() && configuration.fixed().isEmpty();
    }

    /// Loads a file that may still be being written (docs/adr/0094).
    private Loaded loadOwnFile(SettingsReport.Collector findings) {
        SettingsTree.Fields content = configuration.readFile(findings);
        Loaded loaded = configuration.load(content, findings);
        if (loaded instanceof Loaded.Unusable) {
            rewritten.skip(configuration.path());
            return loaded;
        }
        MissingEnd end = rewritten.complete(configuration.path(), content, "", findings.endsWithinLine());
        // Users' sessions outlive their app, but Carrel stops the replicas of a service and warm sessions.
        Stream<AppId> removable = state.apps().stream()
                .filter(app -> app.service().isEmpty() && app.launching().warm().isEmpty())
                .map(App::id);
        removedApps = Stream.concat(
                        removedApps.stream().filter(end::contains), removable.filter(end::looksLikeRemovalOf))
                .collect(Collectors.toSet());
        if (end.paths().isEmpty()) return loaded;
        Loaded completed = configuration.load(end.completed(), new SettingsReport.Collector());
        return new Loaded.Usable(
                completed instanceof Loaded.Usable usable ? usable.settings() : state.settings(), loaded.report());
    }

    /// Adds the apps of the apps directory. If an app's directory now has errors, the app's previous definition is
    /// kept.
    private State withDirectory(
            Settings settings,
            Map<AppId, App> before,
            Optional<SettingsReport> fileFindings,
            SettingsReport.Collector findings) {
        Set<AppId> taken = new HashSet<>();
        settings.catalog().apps().forEach(app -> taken.add(app.id()));
        settings.catalog().machines().forEach(app -> taken.add(app.id()));
        Map<AppId, App> directoryApps = new HashMap<>();
        for (var found : new AppsDirectory(settings, configuration).scan(taken, rewritten, findings))
            found.app()
                    .or(() -> Optional.ofNullable(before.get(found.id())))
                    .ifPresent(app -> directoryApps.put(found.id(), app));
        rewritten.finishReload();
        unreadableDirectories = new AppsDirectory(settings, configuration).unreadable();
        List<App> apps = new ArrayList<>(settings.catalog().apps());
        apps.removeIf(app -> removedApps.contains(app.id()));
        directoryApps.values().stream()
                .sorted((a, b) -> a.id().compareTo(b.id()))
                .limit(Math.max(0, SettingsReader.MAX_APPS - apps.size()))
                .forEach(apps::add);
        if (!outdated.equals(OutdatedSettings.NONE))
            apps.replaceAll(app -> app.withAudience(outdated.restrict(app.id(), app.audience())));
        Map<AppId, App> byId = apps.stream().collect(Collectors.toMap(App::id, app -> app, (first, _) -> first));
        SettingsReport report = fileFindings.orElse(SettingsReport.CLEAN).plus(findings.report());
        return new State(
                settings,
                Map.copyOf(directoryApps),
                List.copyOf(apps),
                byId,
                Collections.unmodifiableSet(byId.keySet()),
                ServiceAddresses.of(apps),
                report.hasErrors() ? Optional.of(report) : Optional.empty());
    }

    private void auditReload(State read) {
        String outcome = read.problem()
                .map(problem -> "not applied: " + problem.lines().getFirst())
                .orElse(Audit.Entry.OK);
        audit.note(Audit.Entry.of(Audit.EventType.SETTINGS_READ, "", outcome).with("apps", read.ids()));
    }

    private void logChanges(State before, State next) {
        if (next.problem().isPresent() && !next.problem().equals(before.problem()))
            next.problem().get().lines().forEach(line -> log.warn("could not apply settings: {}", line));
        if (before.problem().isPresent() && next.problem().isEmpty()) log.info("settings are valid again");
        if (!before.hasSameApps(next)) log.info("apps changed apps={}", next.ids());
        if (!before.catalog().branding().equals(next.catalog().branding()))
            log.info(
                    "portal settings changed name=\"{}\"",
                    next.catalog().branding().name());
        for (SettingsSection<?> section : configuration.schema().sections())
            if (section.isReloadable()
                    && !before.settings().of(section).equals(next.settings().of(section)))
                log.info("settings changed keys={}", String.join(",", section.paths()));
        if (!before.catalog().groups().equals(next.catalog().groups()))
            log.info(
                    "group limits changed groups={}",
                    String.join(",", next.catalog().groups().rules().keySet()));
    }

    private void warnWhenRestartIsNeeded(Settings before, Settings after) {
        if (before.withoutReloadable().equals(after.withoutReloadable())) return;
        List<String> reloadable = new ArrayList<>(configuration.schema().reloadablePaths());
        String last = reloadable.removeLast();
        log.warn(
                "some changed settings require a restart; only the `{}` and `{}` sections are reloaded automatically",
                String.join("`, `", reloadable),
                last);
    }

    private Optional<String> startProblem(App app) {
        Instant now = time.instant();
        CachedCheck entry = checkCache.get(app.id());
        if (entry != null && entry.app().equals(app) && now.isBefore(entry.at().plus(PROBLEM_CACHE_TTL)))
            return entry.startProblem();
        try {
            Optional<String> startProblem = check(app);
            checkCache.put(app.id(), new CachedCheck(app, startProblem, time.instant()));
            return startProblem;
        } catch (FileTimeoutException hangs) {
            return Optional.of(String.valueOf(hangs.getMessage()));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /// Checks whether the app can start. The timeouts prevent one hanging directory from blocking the pages that
    /// list all apps.
    private Optional<String> check(App app) throws IOException, InterruptedException {
        if (app.localDirectory().isEmpty()) return problemCheck.apply(app);
        Path directory = Path.of(app.localDirectory().get());
        files.run(directory, DIRECTORY_TIMEOUT, () -> Files.exists(directory));
        // `FileTimeouts` queues calls by path, so appending "." gives this slow check its own queue. The check may
        // start R. A call with the short timeout that waited behind it would wrongly report a hanging disk.
        return files.run(directory.resolve("."), PROBLEM_CHECK_TIMEOUT, () -> problemCheck.apply(app));
    }
}
