package org.carrel.session.agent;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Source;
import org.carrel.domain.node.RestartBackoff;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.launch.Launcher;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.base.Cadence;
import org.carrel.base.Troubles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The catalogue as this machine can serve it: an app that says where its files come from has a directory here, once
/// they were fetched. That happens by itself, a few at a time, as soon as the settings name them; until then, and
/// after a failure, the app's obstacle says how far it is. When the settings name another revision, sessions go on
/// beginning with the former one until the new one is there.
public final class AppSources implements AppCatalog, Troubles, AutoCloseable {
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);
    /// for what an app lacks besides its files, which may take a moment to find out
    private static final Duration OBSTACLE_KEPT = Duration.ofSeconds(30);
    /// fetches at a time, so that a slow one holds up no others
    private static final int AT_ONCE = 3;
    /// revisions of an app that stay on the disk beside a new one, and beside those in use
    private static final int KEPT = 2;

    private static final String AWAITED = "the app's files are waiting to be downloaded";

    private static final Logger log = LoggerFactory.getLogger(AppSources.class);

    private final AppCatalog appCatalog;
    private final Launcher launcher;
    private final Function<App, Optional<String>> obstacles;
    private final Map<String, String> labels;
    private final SourceFetcher sourceFetcher;
    private final Map<AppId, Here> here = new ConcurrentHashMap<>();
    /// Directories of sessions; empty until somebody can tell.
    private volatile Optional<Supplier<Set<Path>>> used = Optional.empty();
    /// apps that are being looked after
    private final Set<AppId> busy = ConcurrentHashMap.newKeySet();

    private final Semaphore turns = new Semaphore(AT_ONCE, true);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /// What this machine has of one app.
    /// @param wanted    by the settings
    /// @param files     where they are; those of a former revision while the wanted one isn't there
    /// @param obstacle  why it can't be started
    /// @param failures  of fetching, one after the other
    /// @param lookAfter as `System.nanoTime`
    private record Here(Source wanted, Optional<Path> files, Optional<String> obstacle, int failures, long lookAfter) {}

    /// why the wanted files of an app aren't there, while its former ones serve
    private final Map<AppId, String> stale = new ConcurrentHashMap<>();

    private AppSources(
            AppCatalog appCatalog,
            Launcher launcher,
            Function<App, Optional<String>> obstacles,
            Map<String, String> labels,
            SourceFetcher sourceFetcher) {
        this.appCatalog = appCatalog;
        this.launcher = launcher;
        this.obstacles = obstacles;
        this.labels = Map.copyOf(labels);
        this.sourceFetcher = sourceFetcher;
    }

    /// To be opened before the agent, which would wonder at fetches that an earlier program has left.
    /// @param obstacles why an app with files can't be started here; may block
    /// @param labels    of this node: an app that needs others isn't fetched
    /// @param state     where is noted what is under way
    /// @param run       below which sockets lie
    public static AppSources open(
            AppCatalog appCatalog,
            Launcher launcher,
            Function<App, Optional<String>> obstacles,
            Map<String, String> labels,
            Path state,
            Path run)
            throws IOException {
        AppSources appSources =
                new AppSources(appCatalog, launcher, obstacles, labels, SourceFetcher.open(launcher, state, run));
        appSources.threads.execute(appSources::run);
        return appSources;
    }

    /// Files are removed from now on, but never these.
    public void spare(Supplier<Set<Path>> directories) {
        used = Optional.of(directories);
    }

    @Override
    public Optional<String> countedWith(Owner user) {
        return appCatalog.countedWith(user);
    }

    @Override
    public List<Entry> entries() {
        return appCatalog.entries().stream().map(this::here).toList();
    }

    @Override
    public Set<AppId> ids() {
        return appCatalog.ids();
    }

    @Override
    public Optional<App> definition(AppId id) {
        return appCatalog.definition(id);
    }

    @Override
    public Optional<Entry> find(AppId id) {
        return appCatalog.find(id).map(this::here);
    }

    @Override
    public List<MachineApp> machines() {
        return appCatalog.machines();
    }

    @Override
    public Allowance allowance(App app, Owner user) {
        return appCatalog.allowance(app, user);
    }

    @Override
    public Optional<Logo> logo(AppId id) {
        return appCatalog.logo(id);
    }

    @Override
    public List<Trouble> present() {
        Set<AppId> offered = appCatalog.entries().stream()
                .map(Entry::app)
                .filter(app -> app.source().isPresent())
                .map(App::id)
                .collect(Collectors.toSet());
        stale.keySet().retainAll(offered);
        return stale.entrySet().stream()
                .limit(MOST)
                .map(it -> new Trouble(
                        "source",
                        it.getKey() + " is still using its previous files because the update failed: " + it.getValue(),
                        "correct the app's `source` or `prepare` setting, or"
                                + " roll back to the app's previous revision"))
                .toList();
    }

    private Entry here(Entry entry) {
        App app = entry.app();
        if (app.source().isEmpty()) return entry;
        Here known = here.get(app.id());
        if (known == null) return new Entry(app, Optional.of(AWAITED));
        return new Entry(known.files().map(it -> app.in(it.toString())).orElse(app), known.obstacle());
    }

    private void run() {
        Cadence cadence = new Cadence();
        try {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    for (Entry entry : appCatalog.entries())
                        if (entry.app().source().isPresent())
                            begin(entry.app(), entry.app().source().get());
                } catch (RejectedExecutionException closing) {
                    return;
                } catch (RuntimeException broken) {
                    log.error("could not check the download sources of the apps", broken);
                }
                cadence.sleep(LOOK_EVERY);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void begin(App app, Source source) {
        if (!busy.add(app.id())) return;
        threads.execute(() -> {
            try {
                look(app, source);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException broken) {
                log.error("could not check the download source of an app app={}", app.id(), broken);
            } finally {
                busy.remove(app.id());
            }
        });
    }

    private void look(App app, Source source) throws InterruptedException {
        Optional<Here> known = Optional.ofNullable(here.get(app.id()));
        boolean same = known.filter(it -> it.wanted().equals(source)).isPresent();
        if (same && System.nanoTime() - known.orElseThrow().lookAfter() < 0) return;
        Optional<Path> home = launcher.home(Role.ITSELF.of(app.id().value()));
        if (home.isEmpty() || !labels.entrySet().containsAll(app.needs().entrySet())) {
            put(app, source, Optional.empty(), Optional.of("this node does not run the app"), 0, OBSTACLE_KEPT);
            return;
        }
        Path all = home.get().resolve("source");
        Path files = all.resolve(SourceFetcher.digest(source));
        if (!SourceFetcher.isComplete(files)) {
            Optional<Path> former = known.flatMap(Here::files)
                    .filter(SourceFetcher::isComplete)
                    .or(() -> SourceFetcher.complete(all).stream().findFirst()); // of an earlier program
            int failures = same ? known.orElseThrow().failures() : 0;
            Consumer<String> told = how -> put(app, source, former, saying(former, how), failures, LOOK_EVERY);
            told.accept(AWAITED);
            Optional<String> failure =
                    inTurn(() -> sourceFetcher.fetch(app, source, files, unneeded(all, former), told));
            if (failure.isPresent()) {
                String why = "could not download the app's files: " + failure.get();
                if (former.isPresent()) stale.put(app.id(), why);
                put(app, source, former, saying(former, why), failures + 1, RestartBackoff.pause(failures + 1));
                return;
            }
        }
        stale.remove(app.id());
        put(app, source, Optional.of(files), obstacles.apply(app.in(files.toString())), 0, OBSTACLE_KEPT);
    }

    private List<Path> unneeded(Path all, Optional<Path> former) {
        if (used.isEmpty()) return List.of();
        Set<Path> needed = new HashSet<>(used.get().get());
        former.ifPresent(needed::add);
        return SourceFetcher.complete(all).stream()
                .skip(KEPT)
                .filter(old -> !needed.contains(old))
                .toList();
    }

    private interface Fetch {
        Optional<String> run() throws InterruptedException;
    }

    private Optional<String> inTurn(Fetch fetch) throws InterruptedException {
        turns.acquire();
        try {
            return fetch.run();
        } finally {
            turns.release();
        }
    }

    /// Whoever has an older revision can start that.
    private static Optional<String> saying(Optional<Path> former, String why) {
        return former.isPresent() ? Optional.empty() : Optional.of(why);
    }

    private void put(
            App app, Source source, Optional<Path> files, Optional<String> obstacle, int failures, Duration pause) {
        here.put(app.id(), new Here(source, files, obstacle, failures, System.nanoTime() + pause.toNanos()));
    }

    @Override
    public void close() {
        threads.shutdownNow();
        try {
            threads.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
