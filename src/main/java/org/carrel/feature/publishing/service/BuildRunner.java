package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.carrel.base.Threads;
import org.carrel.base.json.Json;
import org.carrel.cluster.content.SharedContent;
import org.carrel.domain.Digest;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;
import org.carrel.session.agent.background.BackgroundQueue;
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
    private final Semaphore codePermits = new Semaphore(MAX_CONCURRENT, true);
    /// A render may write a pin and wait for its deployment, which therefore must not queue behind renders.
    private final Semaphore filePermits = new Semaphore(MAX_CONCURRENT, true);

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<String, BuildLog> running = new HashMap<>();
    private final SequencedMap<String, PublishService.BuildStatus> ended = new LinkedHashMap<>();

    public record Parts(
            NodeName me,
            SharedContent archives,
            ReleaseFiles files,
            Toolchain toolchain,
            TrialStart trial,
            RenderEnvironment environment,
            PublishPeers others,
            PublishingRules rules,
            InstantSource time,
            BackgroundQueue background) {}

    /// The part of a build that must wait for its turn.
    private interface AdmittedWork {
        Release run(BuildContext context) throws PublishRefusal, IOException, InterruptedException;
    }

    private interface Work {
        Release run() throws PublishRefusal, IOException, InterruptedException;
    }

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
        String subject = "app=" + app.app() + " version=" + version.number();
        return submit(deployment.id(), subject, buildLog, () -> build(app, deployment, version, buildLog));
    }

    /// Starts a build; see `PublishService.buildEnvironment`.
    Optional<String> start(PublishService.EnvironmentBuild request) throws InterruptedException {
        Optional<String> problem = parts.toolchain().environmentProblem(request.language(), request.version());
        if (problem.isPresent()) return problem;
        BuildLog buildLog = new BuildLog(List.of());
        return submit(
                request.id(), "environment=" + request.language().word(), buildLog, () -> build(request, buildLog));
    }

    /// @param subject the fields that describe the build in Carrel's log
    private Optional<String> submit(String id, String subject, BuildLog buildLog, Work work) {
        synchronized (this) {
            if (running.size() >= MAX_PENDING) return Optional.of("too many builds are queued; publish again later");
            if (running.putIfAbsent(id, buildLog) != null) return Optional.empty();
        }
        threads.execute(() -> run(id, subject, buildLog, work));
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

    private void run(String id, String subject, BuildLog buildLog, Work work) {
        long startNanos = System.nanoTime();
        Optional<Release> release = Optional.empty();
        Message error = Message.EMPTY;
        try {
            release = Optional.of(work.run());
        } catch (PublishRefusal failed) {
            error = failed.message();
        } catch (IOException broken) {
            error = Message.plain(
                    "the build failed on server " + parts.me() + ": " + broken.getMessage() + ". Publish again");
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            error = Message.plain("Carrel was stopped on server " + parts.me() + " during the build. Publish again");
        } catch (RuntimeException bug) {
            log.error("build failed with an internal error {} deployment={}", subject, id, bug);
            error = Message.plain("an internal error occurred in Carrel; for details, search the log on server "
                    + parts.me() + " for " + id);
        }
        Deployment.Outcome outcome = new Deployment.Outcome(
                release.isPresent() ? Deployment.State.SUCCEEDED : Deployment.State.FAILED,
                error.mapText(text -> buildLog.redact(text.replace('\n', ' '))),
                buildLog.storeIn(parts.archives()));
        log.info(
                "build finished {} deployment={} outcome={} took_ms={}",
                subject,
                id,
                outcome.state(),
                (System.nanoTime() - startNanos) / 1_000_000);
        synchronized (this) {
            running.remove(id);
            ended.put(id, new PublishService.BuildStatus(List.of(), outcome, release));
            if (ended.size() > MAX_RESULTS) ended.pollFirstEntry();
        }
        buildLog.close();
    }

    private Release build(PublishedApp app, Deployment deployment, AppVersion version, BuildLog buildLog)
            throws PublishRefusal, IOException, InterruptedException {
        BuildContext context = context(version.bundle(), app.variables().values(), buildLog);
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
        Release release = version.requirements().runsCode()
                ? whenAdmitted(true, context, it -> buildWithKey(deployment.id(), app, version, it))
                : whenAdmitted(false, context, parts.toolchain()::build);
        if (!release.isStatic()) {
            buildLog.info("Starting the app once to check that it responds.");
            parts.trial().run(app, deployment, release, buildLog);
        }
        new ReleaseDistribution(parts.others(), parts.time()).run(release, buildLog);
        return release;
    }

    private Release buildWithKey(String renderId, PublishedApp app, AppVersion version, BuildContext context)
            throws PublishRefusal, IOException, InterruptedException {
        try {
            return parts.toolchain()
                    .build(parts.environment().start(renderId, app.guid(), version, Optional.empty(), context));
        } finally {
            parts.environment().end(renderId);
        }
    }

    private Release build(PublishService.EnvironmentBuild request, BuildLog buildLog)
            throws PublishRefusal, IOException, InterruptedException {
        BuildContext context = context(request.bundle(), Map.of(), buildLog);
        buildLog.info("Building the environment on " + parts.me() + ".");
        Release built = whenAdmitted(
                true, context, it -> parts.toolchain().buildEnvironment(it, request.language(), request.version()));
        // The app's users can read a release's files, and the uploaded file may contain a repository's password.
        byte[] runtime = Json.bytes(new TreeMap<>(built.runtime()));
        Release release = new Release(
                parts.archives().put(BundleArchive.ofFile("runtime.json", runtime)), built.packages(), built.runtime());
        new ReleaseDistribution(parts.others(), parts.time()).run(release, buildLog);
        return release;
    }

    private BuildContext context(Digest bundle, Map<String, SecretValue> secrets, BuildLog buildLog) {
        return new BuildContext(
                bundle,
                secrets,
                nextDeadline(),
                parts.files(),
                buildLog,
                parts.background().newTurn());
    }

    private Instant nextDeadline() {
        return parts.time().instant().plus(parts.rules().builds().timeout());
    }

    /// The time limit applies separately to the wait and to the work.
    private Release whenAdmitted(boolean runsCode, BuildContext context, AdmittedWork work)
            throws PublishRefusal, IOException, InterruptedException {
        Semaphore permits = runsCode ? codePermits : filePermits;
        if (permits.availablePermits() == 0) context.log().info("Waiting for other builds on this server to finish.");
        if (!permits.tryAcquire(parts.rules().builds().timeout().toMillis(), TimeUnit.MILLISECONDS))
            throw queueTimeout();
        try (BackgroundQueue.Turn turn = context.turn()) {
            parts.archives().fetch(context.bundle());
            if (runsCode && !turn.await(Duration.ZERO)) {
                context.log().info(BackgroundQueue.waitingLine());
                if (!turn.await(Duration.between(parts.time().instant(), context.deadline()))) throw queueTimeout();
            }
            return work.run(context.withDeadline(nextDeadline()));
        } finally {
            permits.release();
        }
    }

    private static PublishRefusal queueTimeout() {
        return new PublishRefusal(
                503,
                Message.of(
                        "publish.queue-timeout",
                        "the build timed out while waiting for other builds to finish; publish again later"));
    }

    Toolchain toolchain() {
        return parts.toolchain();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        Threads.runUntilInterrupted(() -> threads.awaitTermination(10, TimeUnit.SECONDS));
    }
}
