package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.base.Threads;
import org.carrel.cluster.content.SharedContent;
import org.carrel.domain.Digest;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.model.Release;

/// Makes releases usable on this node. The work continues in the background if a caller stops waiting.
public final class ReleaseInstaller implements AutoCloseable {
    private static final Duration UNPACK_WAIT = Duration.ofSeconds(10);

    private final SharedContent archives;
    private final ReleaseFiles files;
    private final Toolchain toolchain;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /// The tasks that are running or have finished since the last cleanup, by `Wanted` or by digest.
    private final Map<Record, Future<?>> tasks = new ConcurrentHashMap<>();

    /// The releases that were found complete since the last cleanup, so that their package lists are read only once.
    private final Set<Release> complete = ConcurrentHashMap.newKeySet();

    private final Map<Release, String> problems = new ConcurrentHashMap<>();

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    private record Wanted(Release release, boolean unpacked) {}

    public ReleaseInstaller(SharedContent archives, ReleaseFiles files, Toolchain toolchain) {
        this.archives = archives;
        this.files = files;
        this.toolchain = toolchain;
    }

    /// Returns the archives of a release that may still be missing.
    List<Digest> wantedFor(Release release) {
        try {
            return complete.contains(release) ? List.of() : files.archivesOf(release);
        } catch (IOException _) {
            // A damaged package list must not hold up other releases. `installIfStored` reports it.
            return List.of();
        }
    }

    /// Installs a release, unless its archives are still to be downloaded.
    /// @return the reason why the release is not available on this node, if any
    Optional<String> installIfStored(Release release, boolean unpacked) throws InterruptedException {
        try {
            return !archives.isReady(wantedFor(release)) || await(new Wanted(release, unpacked), UNPACK_WAIT)
                    ? Optional.empty()
                    : Optional.of("the app's files are still being unpacked");
        } catch (IOException failed) {
            return Optional.of(String.valueOf(failed.getMessage()));
        }
    }

    /// Makes the next request for each release check the disk and the machine again.
    void forgetResults() {
        tasks.values().removeIf(Future::isDone);
        complete.clear();
        problems.clear();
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
            archives.fetch(archive);
            files.tree(archive);
        });
        return isReady ? Optional.of(files.tree(archive)) : Optional.empty();
    }

    private boolean await(Wanted wanted, Duration wait) throws IOException, InterruptedException {
        return await(wanted, wait, () -> install(wanted));
    }

    private boolean await(Record wanted, Duration wait, Task task) throws IOException, InterruptedException {
        Future<?> result = tasks.computeIfAbsent(
                wanted,
                _ -> threads.submit(() -> {
                    task.run();
                    return wanted;
                }));
        try {
            result.get(wait.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException still) {
            return false;
        } catch (ExecutionException failed) {
            tasks.remove(wanted, result);
            throw failed.getCause() instanceof IOException reason ? reason : new IOException(failed.getCause());
        }
    }

    private void install(Wanted wanted) throws IOException, InterruptedException {
        Release release = wanted.release();
        archives.fetch(release.packages());
        archives.fetch(release.files());
        List<InstalledPackage> packages = files.packages(release);
        for (InstalledPackage one : packages)
            if (one.archive().isPresent()) {
                archives.fetch(one.archive().get());
                files.cache(one.key(), one.archive().get());
            }
        complete.add(release);
        if (!wanted.unpacked()) return;
        Optional<String> problem = toolchain.runProblem(release, packages);
        problem.ifPresentOrElse(reason -> problems.put(release, reason), () -> problems.remove(release));
        if (problem.isPresent()) throw new IOException(problem.get());
        files.install(release);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        Threads.runUntilInterrupted(() -> threads.awaitTermination(5, TimeUnit.SECONDS));
    }
}
