package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.carrel.domain.app.AppId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.model.VersionHistory;
import org.carrel.base.Troubles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings to this machine what the book names: the archives of all versions that were built, so that any machine may
/// die; unpacked those that are likely to be started. What can't be had is tried again.
public final class ReleaseKeeper implements Troubles, AutoCloseable {
    private static final Duration AGAIN_AFTER = Duration.ofSeconds(10);
    private static final Duration SWEEP_EVERY = Duration.ofHours(1);
    private static final Logger log = LoggerFactory.getLogger(ReleaseKeeper.class);

    private final PublishedAppStore book;
    private final ArchiveStore archives;
    private final ReleaseFiles files;
    private final Toolchain toolchain;
    private final OtherDesks others;
    private final boolean runsSessions;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    /// under way, or done since the last sweep
    private final Map<Wanted, Future<?>> gotten = new ConcurrentHashMap<>();
    private final Map<Release, String> obstacles = new ConcurrentHashMap<>();
    private volatile Map<AppId, String> lacking = Map.of();

    public interface Chore {
        void run() throws IOException, InterruptedException;
    }

    private record Wanted(Release release, boolean unpacked) {}

    public ReleaseKeeper(
            PublishedAppStore book,
            ArchiveStore archives,
            ReleaseFiles files,
            Toolchain toolchain,
            OtherDesks others,
            boolean runsSessions) {
        this.book = book;
        this.archives = archives;
        this.files = files;
        this.toolchain = toolchain;
        this.others = others;
        this.runsSessions = runsSessions;
    }

    /// When the other nodes can be asked.
    /// @param atChange of the book, and at first
    public void open(ReleaseSweep sweep, Chore atChange) {
        threads.execute(() -> {
            try {
                keep(sweep, atChange);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void keep(ReleaseSweep sweep, Chore atChange) throws InterruptedException {
        long swept = System.nanoTime();
        while (!threads.isShutdown()) {
            long position = book.position();
            boolean isWhole = false;
            try {
                atChange.run();
                isWhole = getAll();
                if (System.nanoTime() - swept >= SWEEP_EVERY.toNanos()) {
                    swept = System.nanoTime();
                    sweep.run();
                    gotten.values().removeIf(Future::isDone);
                    obstacles.clear();
                    continue;
                }
            } catch (IOException | RuntimeException broken) {
                if (!threads.isShutdown())
                    log.error("could not update the files of published apps on this node", broken);
            }
            book.awaitAfter(position, isWhole ? SWEEP_EVERY : AGAIN_AFTER);
        }
    }

    private boolean getAll() throws InterruptedException {
        Map<AppId, String> found = new HashMap<>();
        boolean isWhole = true;
        for (PublishedApp app : book.all()) {
            VersionHistory history = app.history();
            List<AppVersion> likely = Stream.of(
                            history.live(), history.former(), history.built().findFirst())
                    .flatMap(Optional::stream)
                    .toList();
            for (AppVersion version : history.built().toList()) {
                Optional<String> lack = get(version.release().orElseThrow(), runsSessions && likely.contains(version));
                isWhole &= lack.isEmpty();
                if (history.live().equals(Optional.of(version))) lack.ifPresent(why -> found.put(app.app(), why));
            }
            for (Deployment deployment : history.deployments()) getLog(deployment);
        }
        lacking = Map.copyOf(found);
        return isWhole;
    }

    /// @return what is wrong with it here
    private Optional<String> get(Release release, boolean unpacked) throws InterruptedException {
        try {
            return await(new Wanted(release, unpacked), AGAIN_AFTER)
                    ? Optional.empty()
                    : Optional.of("the app's files are still being downloaded");
        } catch (IOException lacks) {
            return Optional.of(String.valueOf(lacks.getMessage()));
        }
    }

    /// One that can't be had now is looked for again when somebody wants to read it.
    private void getLog(Deployment deployment) throws InterruptedException {
        try {
            if (deployment.outcome().log().isPresent())
                others.fetch(deployment.outcome().log().get(), archives);
        } catch (IOException gone) {
            log.debug("could not fetch a build log deployment={}", deployment.id());
        }
    }

    /// As `PublishDesk.hold`.
    boolean hold(Release release, Duration wait) throws IOException, InterruptedException {
        return await(new Wanted(release, false), wait);
    }

    /// Whether sessions can begin with it now.
    /// @throws IOException when it can't be had, or doesn't run here
    boolean awaitRunnable(Release release, Duration wait) throws IOException, InterruptedException {
        return await(new Wanted(release, true), wait);
    }

    /// As it was last seen.
    Optional<String> obstacle(Release release) {
        return Optional.ofNullable(obstacles.get(release));
    }

    private boolean await(Wanted wanted, Duration wait) throws IOException, InterruptedException {
        Future<?> getting = gotten.computeIfAbsent(
                wanted,
                _ -> threads.submit(() -> {
                    bring(wanted);
                    return wanted;
                }));
        try {
            getting.get(wait.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException still) {
            return false;
        } catch (ExecutionException failed) {
            gotten.remove(wanted, getting);
            throw failed.getCause() instanceof IOException why ? why : new IOException(failed.getCause());
        }
    }

    private void bring(Wanted wanted) throws IOException, InterruptedException {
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
        Optional<String> obstacle = toolchain.obstacle(release, packages);
        obstacle.ifPresentOrElse(why -> obstacles.put(release, why), () -> obstacles.remove(release));
        if (obstacle.isPresent()) throw new IOException(obstacle.get());
        files.install(release);
    }

    @Override
    public List<Trouble> present() {
        return new TreeMap<>(lacking)
                .entrySet().stream()
                        .limit(MOST)
                        .map(it -> new Trouble(
                                "source",
                                "the published app " + it.getKey() + " cannot run on this node: " + it.getValue(),
                                "the app still runs on nodes that meet its requirements;"
                                        + " this node retries automatically"))
                        .toList();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        try {
            threads.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }
}
