package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.carrel.base.Threads;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs this node's builds. A build fetches its bundle, creates a release, tests the release, and copies it to the
/// other nodes. Recent results stay in memory, so that gateways can query them.
///
/// At most `MAX_CONCURRENT` builds run at once. At most `MAX_PENDING` builds are running or queued.
public final class BuildRunner implements AutoCloseable {
    private static final int MAX_CONCURRENT = 2;
    private static final int MAX_PENDING = 50;
    private static final int MAX_RESULTS = 200;
    private static final Logger log = LoggerFactory.getLogger(BuildRunner.class);

    private final Parts parts;
    private final Semaphore permits = new Semaphore(MAX_CONCURRENT, true);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<String, BuildLog> running = new HashMap<>();
    private final SequencedMap<String, PublishService.BuildStatus> ended = new LinkedHashMap<>();

    public record Parts(
            NodeName me,
            ArchiveStore archives,
            ReleaseFiles files,
            Toolchain toolchain,
            TrialStart trial,
            PublishPeers others,
            PublishingRules rules,
            InstantSource time) {}

    public BuildRunner(Parts parts) {
        this.parts = parts;
    }

    /// Starts a build; see `PublishService.build`.
    Optional<String> start(PublishedApp app, Deployment deployment) throws InterruptedException {
        AppVersion version = app.history()
                .version(deployment.version())
                .orElseThrow(() -> new IllegalArgumentException("version not found"));
        Optional<String> problem = parts.toolchain().buildProblem(version.requirements());
        if (problem.isPresent()) return problem;
        BuildLog buildLog = new BuildLog(app.variables().values().values());
        synchronized (this) {
            if (running.size() >= MAX_PENDING) return Optional.of("too many builds are queued; publish again later");
            if (running.putIfAbsent(deployment.id(), buildLog) != null) return Optional.empty();
        }
        threads.execute(() -> run(app, deployment, version, buildLog));
        return Optional.empty();
    }

    /// Returns a build's status; see `PublishService.status`.
    Optional<PublishService.BuildStatus> status(String deployment, int first, Duration wait)
            throws InterruptedException {
        BuildLog buildLog;
        synchronized (this) {
            buildLog = running.get(deployment);
            if (buildLog == null) return Optional.ofNullable(ended.get(deployment));
        }
        List<String> lines = buildLog.from(first, wait);
        synchronized (this) {
            return Optional.of(ended.getOrDefault(
                    deployment, new PublishService.BuildStatus(lines, Deployment.Outcome.RUNNING, Optional.empty())));
        }
    }

    private void run(PublishedApp app, Deployment deployment, AppVersion version, BuildLog buildLog) {
        long startNanos = System.nanoTime();
        Optional<Release> release = Optional.empty();
        String error = "";
        try {
            release = Optional.of(build(app, deployment, version, buildLog));
        } catch (PublishRefusal failed) {
            error = failed.reason();
        } catch (IOException broken) {
            error = "the build failed on server " + parts.me() + ": " + broken.getMessage() + ". Publish again";
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            error = "Carrel was stopped on server " + parts.me() + " during the build. Publish again";
        } catch (RuntimeException bug) {
            log.error("build failed with an internal error app={} deployment={}", app.app(), deployment.id(), bug);
            error = "an internal error occurred in Carrel; for details, search the log on server " + parts.me()
                    + " for " + deployment.id();
        }
        Deployment.Outcome outcome = new Deployment.Outcome(
                release.isPresent() ? Deployment.State.SUCCEEDED : Deployment.State.FAILED,
                buildLog.redact(error.replace('\n', ' ')),
                storeLog(buildLog));
        log.info(
                "build finished app={} version={} deployment={} outcome={} took_ms={}",
                app.app(),
                version.number(),
                deployment.id(),
                outcome.state(),
                (System.nanoTime() - startNanos) / 1_000_000);
        synchronized (this) {
            running.remove(deployment.id());
            ended.put(deployment.id(), new PublishService.BuildStatus(List.of(), outcome, release));
            if (ended.size() > MAX_RESULTS) ended.pollFirstEntry();
        }
        buildLog.close();
    }

    private Release build(PublishedApp app, Deployment deployment, AppVersion version, BuildLog buildLog)
            throws PublishRefusal, IOException, InterruptedException {
        Duration timeout = parts.rules().buildTimeout();
        Instant deadline = parts.time().instant().plus(timeout);
        buildLog.info("Building version " + version.number() + " of "
                + app.names().displayName() + " on " + parts.me() + ".");
        // If a variable is not set on the publisher's computer, the R client silently removes it from the app. Log each
        // removal, so that the publisher notices.
        Instant before = app.history().deployments().stream()
                .map(Deployment::at)
                .findFirst()
                .orElse(Instant.EPOCH);
        for (String name : app.variables().removedSince(before))
            buildLog.info("The variable " + name + " was removed.");
        if (permits.availablePermits() == 0) buildLog.info("Waiting for other builds on this server to finish.");
        if (!permits.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS))
            throw new PublishRefusal(
                    503, "the build timed out while waiting for other builds to finish; publish again later");
        Release release;
        try {
            parts.others().fetch(version.bundle(), parts.archives());
            release = parts.toolchain()
                    .build(new BuildContext(
                            version.bundle(), app.variables().values(), deadline, parts.files(), buildLog));
        } finally {
            permits.release();
        }
        buildLog.info("Starting the app once to check that it responds.");
        parts.trial().run(app, deployment, release, buildLog);
        new ReleaseDistribution(parts.others(), parts.time()).run(release, buildLog);
        return release;
    }

    private Optional<Digest> storeLog(BuildLog buildLog) {
        try {
            return Optional.of(
                    parts.archives().put(String.join("\n", buildLog.all()).getBytes(StandardCharsets.UTF_8)));
        } catch (IOException full) {
            log.warn("could not save the build log cause=\"{}\"", full.toString());
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        Threads.runUntilInterrupted(() -> threads.awaitTermination(10, TimeUnit.SECONDS));
    }
}
