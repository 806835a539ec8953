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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.audit.Audit;
import org.carrel.base.file.FileTimeoutException;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.config.catalog.LiveBranding;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.portal.Branding;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.route.ServiceAddresses;
import org.carrel.domain.user.Owner;
import org.carrel.feature.notices.Notice;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The apps of the settings file and of the apps directory, and what the portal shows of its house, followed as they
/// change. One thread looks every second and is the only one that reads; everybody else sees the last good state. A bad
/// change leaves all where it was and shows in `lastProblem`.
public final class LiveAppCatalog implements AppCatalog, LiveBranding, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LiveAppCatalog.class);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);
    /// a file that is being written must look the same twice, so far apart, before it is read
    private static final Duration SETTLED_FOR = Duration.ofMillis(200);
    private static final int SETTLE_TRIES = 25;
    private static final Duration OBSTACLE_KEPT = Duration.ofSeconds(30);
    private static final Duration DIRECTORY_TIMEOUT = Duration.ofSeconds(2);
    /// R may be asked, too
    private static final Duration OBSTACLE_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration RELOAD_PATIENCE = Duration.ofSeconds(20);

    private final Configuration configuration;
    private final Function<App, Optional<String>> obstacles;
    private final Function<Owner, Set<String>> groups;
    private final InstantSource time;
    private final Audit audit;
    private final Logos logos;
    private final BlockingQueue<CompletableFuture<SettingsReport>> asked = new ArrayBlockingQueue<>(16);
    /// by id: several threads go through all apps each second, and the hash of a whole app is dear
    private final ConcurrentHashMap<AppId, Known> known = new ConcurrentHashMap<>();
    private final FileTimeouts files = new FileTimeouts();
    private final Thread watcher;
    private volatile State state;
    private volatile Inputs inputs = new Inputs(Set.of(), true);

    /// @param settings with apps of the file only
    /// @param dropped  apps of the directory, by id
    /// @param problem  with errors; empty when the last reading was good
    private record State(
            Settings settings,
            Map<AppId, App> dropped,
            List<App> apps,
            Map<AppId, App> byId,
            Set<AppId> appIds,
            ServiceAddresses services,
            Optional<SettingsReport> problem) {
        boolean offersAs(State other) {
            return apps.equals(other.apps) && settings.machines().equals(other.settings.machines());
        }

        String ids() {
            return Stream.concat(
                            apps.stream().map(App::id),
                            settings.machines().stream().map(MachineApp::id))
                    .map(AppId::value)
                    .collect(Collectors.joining(","));
        }
    }

    /// The files and directories that the settings and the apps were read from or refer to.
    /// @param areValid false while the settings file has errors; the earlier paths are then still included
    public record Inputs(Set<Path> paths, boolean areValid) {}

    private record Known(App app, Optional<String> obstacle, Instant at) {}

    private LiveAppCatalog(
            Configuration configuration,
            Settings settings,
            Function<App, Optional<String>> obstacles,
            Function<Owner, Set<String>> groups,
            InstantSource time,
            Audit audit) {
        this.audit = audit;
        this.groups = groups;
        this.configuration = configuration;
        this.logos = new Logos(configuration.path().resolveSibling("logos"));
        this.obstacles = obstacles;
        this.time = time;
        this.state = withDirectory(settings, Map.of(), Optional.empty(), new SettingsReport.Collector());
        this.watcher = Thread.ofPlatform().daemon().name("catalogue").unstarted(this::watch);
    }

    /// @param settings  as loaded just now from the same configuration
    /// @param obstacles why an app can't be started here; asked at most every 30 s for each app, may block
    /// @param groups    of a user, now; never blocks
    /// @param audit     hears of every reading that found a change
    public static LiveAppCatalog open(
            Configuration configuration,
            Settings settings,
            Function<App, Optional<String>> obstacles,
            Function<Owner, Set<String>> groups,
            InstantSource time,
            Audit audit) {
        LiveAppCatalog catalogue = new LiveAppCatalog(configuration, settings, obstacles, groups, time, audit);
        catalogue.watcher.start();
        return catalogue;
    }

    @Override
    public List<Entry> entries() {
        return state.apps().stream().map(app -> new Entry(app, obstacle(app))).toList();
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
        return Optional.ofNullable(state.byId().get(id)).map(app -> new Entry(app, obstacle(app)));
    }

    @Override
    public List<MachineApp> machines() {
        return state.settings().machines();
    }

    @Override
    public Allowance allowance(App app, Owner user) {
        return state.settings().groups().of(app, user, groups.apply(user));
    }

    @Override
    public Optional<String> countedWith(Owner user) {
        return state.settings().groups().countedWith(groups.apply(user));
    }

    @Override
    public Optional<Logo> logo(AppId id) {
        return logos.of(id);
    }

    @Override
    public Branding branding() {
        return state.settings().branding();
    }

    @Override
    public Optional<Logo> houseLogo() {
        return branding().logo().flatMap(file -> Logos.at(Path.of(file)));
    }

    /// What all users are told by the settings, now or at another time.
    public List<Notice> notices() {
        return state.settings().notices();
    }

    /// Where the services of the present apps are; one read.
    public ServiceAddresses services() {
        return state.services();
    }

    /// What is wrong with the present files, while the apps of before stay; empty when all is well.
    public Optional<SettingsReport> lastProblem() {
        return state.problem();
    }

    /// Reads now, whether or not anything seems to have changed.
    /// @return what there is to say about the files
    public SettingsReport reload() throws InterruptedException {
        CompletableFuture<SettingsReport> answer = new CompletableFuture<>();
        if (!watcher.isAlive() || !asked.offer(answer))
            throw new IllegalStateException("the app catalog is closed or busy");
        try {
            return answer.get(RELOAD_PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            throw new IllegalStateException("could not reload the settings in time", failed);
        }
    }

    /// Reloads first, so that the result matches the settings file on disk.
    public Inputs inputs() throws IOException, InterruptedException {
        try {
            reload();
        } catch (IllegalStateException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
        return inputs;
    }

    @Override
    public void close() {
        watcher.interrupt();
    }

    private void watch() {
        // what changed between the first reading and now would be missed otherwise: the first look always reads
        String seen = "";
        while (!Thread.currentThread().isInterrupted()) {
            try {
                seen = look(seen);
            } catch (InterruptedException closed) {
                return;
            } catch (RuntimeException bug) {
                log.error("could not reload settings; keeping the current apps", bug);
            }
        }
    }

    /// Waits for its time or for somebody's wanted. @return the fingerprint of what was read last
    private String look(String seen) throws InterruptedException {
        CompletableFuture<SettingsReport> ask = asked.poll(LOOK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
        String now = fingerprint();
        if (ask == null && now.equals(seen)) return seen;
        if (ask == null) now = settled(now);
        try {
            SettingsReport report = read();
            if (ask != null) ask.complete(report);
            // asking R what it has takes half a second; done here, nobody's page waits for it
            entries();
        } finally {
            // a reader that waits must not wait for nothing when reading failed
            if (ask != null) ask.completeExceptionally(new IllegalStateException("could not read the settings"));
        }
        return now;
    }

    private String settled(String first) throws InterruptedException {
        String before = first;
        for (int look = 0; look < SETTLE_TRIES; look++) {
            Thread.sleep(SETTLED_FOR);
            String now = fingerprint();
            if (now.equals(before)) return now;
            before = now;
        }
        return before;
    }

    private String fingerprint() {
        return AppsDirectory.stamp(configuration.path())
                + new AppsDirectory(state.settings(), configuration.kinds()).fingerprint();
    }

    private SettingsReport read() {
        State before = state;
        SettingsReport.Collector ofFile = new SettingsReport.Collector();
        SettingsReport.Collector ofDirectory = new SettingsReport.Collector();
        Loaded loaded = configuration.load(false, ofFile);
        Settings settings = switch (loaded) {
            case Loaded.Usable usable -> usable.settings();
            case Loaded.Unusable unusable -> before.settings();
        };
        State next = withDirectory(settings, before.dropped(), Optional.of(loaded.report()), ofDirectory);
        Set<Path> paths = new HashSet<>(next.problem().isPresent() ? inputs.paths() : Set.of());
        paths.addAll(ofFile.files());
        paths.addAll(ofDirectory.files());
        paths.add(logos.directory());
        inputs = new Inputs(Set.copyOf(paths), loaded instanceof Loaded.Usable);
        warnWhenRestartIsNeeded(before.settings(), settings);
        state = next;
        known.keySet().retainAll(next.appIds());
        tell(before, next);
        if (!before.problem().equals(next.problem()) || !before.offersAs(next)) noteReading(next);
        return next.problem().orElse(loaded.report());
    }

    /// Adds the apps of the directory; a directory that is wrong now keeps the app it gave before.
    private State withDirectory(
            Settings settings,
            Map<AppId, App> before,
            Optional<SettingsReport> ofFile,
            SettingsReport.Collector findings) {
        Set<AppId> taken = new HashSet<>();
        settings.apps().forEach(app -> taken.add(app.id()));
        settings.machines().forEach(app -> taken.add(app.id()));
        Map<AppId, App> dropped = new HashMap<>();
        for (var found : new AppsDirectory(settings, configuration.kinds()).scan(taken, findings))
            found.app()
                    .or(() -> Optional.ofNullable(before.get(found.id())))
                    .ifPresent(app -> dropped.put(found.id(), app));
        List<App> apps = new ArrayList<>(settings.apps());
        dropped.values().stream()
                .sorted((a, b) -> a.id().compareTo(b.id()))
                .limit(Math.max(0, SettingsReader.APPS_MOST - apps.size()))
                .forEach(apps::add);
        Map<AppId, App> byId = apps.stream().collect(Collectors.toMap(App::id, app -> app, (first, _) -> first));
        SettingsReport report = ofFile.orElse(SettingsReport.CLEAN).plus(findings.report());
        return new State(
                settings,
                Map.copyOf(dropped),
                List.copyOf(apps),
                byId,
                Collections.unmodifiableSet(byId.keySet()),
                ServiceAddresses.of(apps),
                report.hasErrors() ? Optional.of(report) : Optional.empty());
    }

    private void noteReading(State read) {
        String outcome = read.problem()
                .map(problem -> "not applied: " + problem.lines().getFirst())
                .orElse(Audit.Entry.OK);
        audit.note(Audit.Entry.of(Audit.What.SETTINGS_READ, "", outcome).with("apps", read.ids()));
    }

    private static void tell(State before, State next) {
        next.problem()
                .filter(problem -> !before.problem().equals(Optional.of(problem)))
                .ifPresent(problem -> problem.lines().forEach(line -> log.warn("could not apply settings: {}", line)));
        if (before.problem().isPresent() && next.problem().isEmpty()) log.info("settings are valid again");
        if (!before.offersAs(next)) log.info("apps changed apps={}", next.ids());
        if (!before.settings().branding().equals(next.settings().branding())
                || !before.settings().notices().equals(next.settings().notices()))
            log.info(
                    "portal settings changed name=\"{}\" notices={}",
                    next.settings().branding().name(),
                    next.settings().notices().size());
        if (!before.settings().groups().equals(next.settings().groups()))
            log.info(
                    "group limits changed groups={}",
                    String.join(",", next.settings().groups().rules().keySet()));
    }

    private static void warnWhenRestartIsNeeded(Settings before, Settings after) {
        if (!before.lasting().equals(after.lasting()))
            log.warn("some changed settings require a restart; only the `apps`, `groups`,"
                    + " `portal` and `notices` sections are reloaded automatically");
    }

    private Optional<String> obstacle(App app) {
        Instant now = time.instant();
        Known entry = known.get(app.id());
        if (entry != null && entry.app().equals(app) && now.isBefore(entry.at().plus(OBSTACLE_KEPT)))
            return entry.obstacle();
        try {
            Optional<String> obstacle = look(app);
            known.put(app.id(), new Known(app, obstacle, now));
            return obstacle;
        } catch (FileTimeoutException hangs) {
            return Optional.of(String.valueOf(hangs.getMessage()));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /// One app's directory that hangs keeps nobody from the pages that show all apps.
    private Optional<String> look(App app) throws IOException, InterruptedException {
        if (app.directory().isEmpty()) return obstacles.apply(app);
        Path directory = Path.of(app.directory().get());
        files.run(directory, DIRECTORY_TIMEOUT, () -> Files.exists(directory));
        // in a turn of its own: it may start R, and who waited behind it for the short time would blame the disk
        return files.run(directory.resolve("."), OBSTACLE_TIMEOUT, () -> obstacles.apply(app));
    }
}
