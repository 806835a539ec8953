package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Threads;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.domain.Digest;
import org.carrel.domain.app.AppId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.model.VersionHistory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Downloads the archives of all built app versions to this node, so that every release survives the loss of any node.
/// Also unpacks the versions that users are likely to start. Failed downloads are retried. A node with an engine
/// downloads nothing.
public final class ReleaseFetcher implements AlertSource, AutoCloseable {
    private static final AlertType APP_UNAVAILABLE = AlertType.warning(
                    "source.app-unavailable",
                    "the published app {app} cannot run on this node: {cause}",
                    "the app still runs on nodes that meet its requirements; this node retries automatically")
            .per("app")
            .clusterWide();
    private static final AlertType ENVIRONMENT_UNAVAILABLE = AlertType.warning(
                    "source.environment-unavailable",
                    "an app's environment cannot be used on this node: {cause}",
                    "the app still runs on nodes that meet its requirements; this node retries automatically")
            .clusterWide();

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);
    private static final Duration CLEANUP_INTERVAL = Duration.ofHours(1);
    private static final Logger log = LoggerFactory.getLogger(ReleaseFetcher.class);

    private final PublishedAppStore store;
    private final ArchiveStore archives;
    private final ReleaseFiles files;
    private final Toolchain toolchain;
    private final PublishPeers others;
    private final boolean runsSessions;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    /// The downloads that are running or have finished since the last cleanup, by `Wanted` or by digest.
    private final Map<Record, Future<?>> downloads = new ConcurrentHashMap<>();
    private final Map<Release, String> problems = new ConcurrentHashMap<>();
    private volatile Map<AppId, String> unavailableApps = Map.of();

    private volatile Retained retained = Retained.NONE;
    private volatile List<String> environmentProblems = List.of();

    /// The releases and build logs of environments, which no published app lists.
    record Retained(Set<Release> releases, Set<Digest> logs) {
        static final Retained NONE = new Retained(Set.of(), Set.of());
    }

    public interface Task {
        void run() throws IOException, InterruptedException;
    }

    private record Wanted(Release release, boolean unpacked) {}

    public ReleaseFetcher(
            PublishedAppStore store,
            ArchiveStore archives,
            ReleaseFiles files,
            Toolchain toolchain,
            PublishPeers others,
            boolean runsSessions) {
        this.store = store;
        this.archives = archives;
        this.files = files;
        this.toolchain = toolchain;
        this.others = others;
        this.runsSessions = runsSessions;
    }

    /// Starts the background thread. Call this method once the other nodes can be reached.
    /// @param onChange runs at startup and after each change to the published apps
    public void open(ReleaseCleanup sweep, Task onChange) {
        threads.execute(Threads.untilInterrupted(() -> runLoop(sweep, onChange)));
    }

    Retained retained() {
        return retained;
    }

    void retain(Retained next) {
        retained = next;
        store.signalChange();
    }

    private void runLoop(ReleaseCleanup sweep, Task onChange) throws InterruptedException {
        long swept = System.nanoTime();
        while (!threads.isShutdown()) {
            long position = store.position();
            boolean isComplete = false;
            try {
                onChange.run();
                isComplete = others.hasLocalEngine() || fetchAll();
                if (System.nanoTime() - swept >= CLEANUP_INTERVAL.toNanos()) {
                    swept = System.nanoTime();
                    sweep.run(retained);
                    downloads.values().removeIf(Future::isDone);
                    problems.clear();
                    continue;
                }
            } catch (IOException | RuntimeException broken) {
                if (!threads.isShutdown())
                    log.error("could not update the files of published apps on this node", broken);
            }
            store.awaitAfter(position, isComplete ? CLEANUP_INTERVAL : RETRY_INTERVAL);
        }
    }

    private boolean fetchAll() throws InterruptedException {
        Map<AppId, String> found = new HashMap<>();
        boolean isComplete = true;
        for (PublishedApp app : store.all()) {
            VersionHistory history = app.history();
            List<AppVersion> likely = Stream.of(
                            history.live(),
                            history.previousLive(),
                            history.built().findFirst())
                    .flatMap(Optional::stream)
                    .toList();
            for (AppVersion version : history.built().toList()) {
                Optional<String> lack =
                        fetch(version.release().orElseThrow(), runsSessions && likely.contains(version));
                isComplete &= lack.isEmpty();
                // A scheduled run needs the sources, even after the loss of the node that built the version.
                if (version.requirements().canRunAgain()) isComplete &= fetchSources(version);
                if (history.live().equals(Optional.of(version))) lack.ifPresent(reason -> found.put(app.app(), reason));
            }
            for (Deployment deployment : history.deployments())
                if (deployment.outcome().log().isPresent())
                    fetchLog(deployment.outcome().log().get());
        }
        unavailableApps = Map.copyOf(found);
        return fetchEnvironments() && isComplete;
    }

    private boolean fetchEnvironments() throws InterruptedException {
        List<String> found = new ArrayList<>();
        for (Release release : retained.releases()) fetch(release, runsSessions).ifPresent(found::add);
        for (Digest buildLog : retained.logs()) fetchLog(buildLog);
        environmentProblems = found.stream().distinct().sorted().toList();
        return found.isEmpty();
    }

    /// @return the reason why the release is not available on this node, if any
    private Optional<String> fetch(Release release, boolean unpacked) throws InterruptedException {
        try {
            return await(new Wanted(release, unpacked), RETRY_INTERVAL)
                    ? Optional.empty()
                    : Optional.of("the app's files are still being downloaded");
        } catch (IOException lacks) {
            return Optional.of(String.valueOf(lacks.getMessage()));
        }
    }

    private boolean fetchSources(AppVersion version) throws InterruptedException {
        try {
            others.fetch(version.bundle(), archives);
            return true;
        } catch (IOException missing) {
            return false;
        }
    }

    /// Downloads a build log. If that fails, the download is retried when a user opens the log.
    private void fetchLog(Digest buildLog) throws InterruptedException {
        try {
            others.fetch(buildLog, archives);
        } catch (IOException gone) {
            log.debug("could not fetch a build log cause=\"{}\"", gone.getMessage());
        }
    }

    /// Downloads a release; see `PublishService.fetchRelease`.
    public boolean awaitDownload(Release release, Duration wait) throws IOException, InterruptedException {
        return await(new Wanted(release, false), wait);
    }

    /// Waits for a release, and returns whether sessions can now start with it.
    /// @throws IOException if the release cannot be downloaded or cannot run on this node
    boolean awaitRunnable(Release release, Duration wait) throws IOException, InterruptedException {
        return await(new Wanted(release, true), wait);
    }

    /// Returns the reason why the release could not run on this node at the last check, if any.
    Optional<String> problem(Release release) {
        return Optional.ofNullable(problems.get(release));
    }

    /// Downloads and unpacks an archive if necessary, also on a node that runs no sessions.
    /// @return the archive's directory, or empty if the directory was not ready in time
    public Optional<Path> awaitTree(Digest archive, Duration wait) throws IOException, InterruptedException {
        boolean isReady = await(archive, wait, () -> {
            others.fetch(archive, archives);
            files.tree(archive);
        });
        return isReady ? Optional.of(files.tree(archive)) : Optional.empty();
    }

    private boolean await(Wanted wanted, Duration wait) throws IOException, InterruptedException {
        return await(wanted, wait, () -> download(wanted));
    }

    private boolean await(Record wanted, Duration wait, Task download) throws IOException, InterruptedException {
        Future<?> getting = downloads.computeIfAbsent(
                wanted,
                _ -> threads.submit(() -> {
                    download.run();
                    return wanted;
                }));
        try {
            getting.get(wait.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException still) {
            return false;
        } catch (ExecutionException failed) {
            downloads.remove(wanted, getting);
            throw failed.getCause() instanceof IOException reason ? reason : new IOException(failed.getCause());
        }
    }

    private void download(Wanted wanted) throws IOException, InterruptedException {
        Release release = wanted.release();
        others.fetch(release.packages(), archives);
        others.fetch(release.files(), archives);
        List<InstalledPackage> packages = files.packages(release);
        for (InstalledPackage one : packages)
            if (one.archive().isPresent()) {
                others.fetch(one.archive().get(), archives);
                files.cache(one.key(), one.archive().get());
            }
        if (!wanted.unpacked()) return;
        Optional<String> problem = toolchain.runProblem(release, packages);
        problem.ifPresentOrElse(reason -> problems.put(release, reason), () -> problems.remove(release));
        if (problem.isPresent()) throw new IOException(problem.get());
        files.install(release);
    }

    @Override
    public List<Alert> activeAlerts() {
        Stream<Alert> apps = new TreeMap<>(unavailableApps)
                .entrySet().stream().map(it -> APP_UNAVAILABLE.with("app", it.getKey(), "cause", it.getValue()));
        Stream<Alert> environments = environmentProblems.stream().map(it -> ENVIRONMENT_UNAVAILABLE.with("cause", it));
        return Stream.concat(apps, environments).limit(MAX_ALERTS).toList();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        Threads.runUntilInterrupted(() -> threads.awaitTermination(5, TimeUnit.SECONDS));
    }
}
