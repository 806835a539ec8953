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
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The builds of this machine: `AT_ONCE` at a time, the others in line, at most `OPEN_MOST`. Each fetches its bundle,
/// has the toolchain make a release of it, tries that, and sees it to the other machines. What came of it is kept in
/// memory until gateways have had the time to ask.
public final class Builds implements AutoCloseable {
    private static final int AT_ONCE = 2;
    private static final int OPEN_MOST = 50;
    private static final int ENDED_KEPT = 200;
    private static final Logger log = LoggerFactory.getLogger(Builds.class);

    private final Parts parts;
    private final Semaphore turns = new Semaphore(AT_ONCE, true);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<String, BuildLog> running = new HashMap<>();
    private final SequencedMap<String, PublishDesk.BuildStatus> ended = new LinkedHashMap<>();

    public record Parts(
            NodeName me,
            ArchiveStore archives,
            ReleaseFiles files,
            Toolchain toolchain,
            TrialStart trial,
            OtherDesks others,
            PublishingRules rules,
            InstantSource time) {}

    public Builds(Parts parts) {
        this.parts = parts;
    }

    /// As `PublishDesk.build`.
    Optional<String> begin(PublishedApp app, Deployment deployment) throws InterruptedException {
        AppVersion version = app.history()
                .version(deployment.version())
                .orElseThrow(() -> new IllegalArgumentException("version not found"));
        Optional<String> objection = parts.toolchain().objection(version.requirements());
        if (objection.isPresent()) return objection;
        BuildLog said = new BuildLog(app.variables().values().values());
        synchronized (this) {
            if (running.size() >= OPEN_MOST) return Optional.of("too many builds are queued; publish again later");
            if (running.putIfAbsent(deployment.id(), said) != null) return Optional.empty();
        }
        threads.execute(() -> run(app, deployment, version, said));
        return Optional.empty();
    }

    /// As `PublishDesk.status`.
    Optional<PublishDesk.BuildStatus> status(String deployment, int first, Duration wait) throws InterruptedException {
        BuildLog said;
        synchronized (this) {
            said = running.get(deployment);
            if (said == null) return Optional.ofNullable(ended.get(deployment));
        }
        List<String> lines = said.from(first, wait);
        synchronized (this) {
            return Optional.of(ended.getOrDefault(
                    deployment, new PublishDesk.BuildStatus(lines, Deployment.Outcome.RUNNING, Optional.empty())));
        }
    }

    private void run(PublishedApp app, Deployment deployment, AppVersion version, BuildLog said) {
        long began = System.nanoTime();
        Optional<Release> release = Optional.empty();
        String error = "";
        try {
            release = Optional.of(make(app, deployment, version, said));
        } catch (PublishRefusal failed) {
            error = failed.sentence();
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
                said.shown(error.replace('\n', ' ')),
                kept(said));
        log.info(
                "build finished app={} version={} deployment={} outcome={} took_ms={}",
                app.app(),
                version.number(),
                deployment.id(),
                outcome.state(),
                (System.nanoTime() - began) / 1_000_000);
        synchronized (this) {
            running.remove(deployment.id());
            ended.put(deployment.id(), new PublishDesk.BuildStatus(List.of(), outcome, release));
            if (ended.size() > ENDED_KEPT) ended.pollFirstEntry();
        }
        said.close();
    }

    private Release make(PublishedApp app, Deployment deployment, AppVersion version, BuildLog said)
            throws PublishRefusal, IOException, InterruptedException {
        Duration most = parts.rules().buildTimeout();
        Instant deadline = parts.time().instant().plus(most);
        said.say("Building version " + version.number() + " of " + app.names().shown() + " on " + parts.me() + ".");
        // R's client removes those that aren't set on the computer it runs on, and doesn't say so
        Instant before = app.history().deployments().stream()
                .map(Deployment::at)
                .findFirst()
                .orElse(Instant.EPOCH);
        for (String name : app.variables().removedSince(before)) said.say("The variable " + name + " was removed.");
        if (turns.availablePermits() == 0) said.say("Waiting for other builds on this server to finish.");
        if (!turns.tryAcquire(most.toMillis(), TimeUnit.MILLISECONDS))
            throw new PublishRefusal(
                    503, "the build timed out while waiting for other builds to finish; publish again later");
        Release release;
        try {
            parts.others().fetch(version.bundle(), parts.archives());
            release = parts.toolchain()
                    .build(new BuildSite(version.bundle(), app.variables().values(), deadline, parts.files(), said));
        } finally {
            turns.release();
        }
        said.say("Starting the app once to check that it responds.");
        parts.trial().run(app, deployment, release, said);
        new ReleaseSpread(parts.others(), parts.time()).run(release, said);
        return release;
    }

    private Optional<Digest> kept(BuildLog said) {
        try {
            return Optional.of(
                    parts.archives().put(String.join("\n", said.all()).getBytes(StandardCharsets.UTF_8)));
        } catch (IOException full) {
            log.warn("could not save the build log cause=\"{}\"", full.toString());
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        try {
            threads.awaitTermination(10, TimeUnit.SECONDS);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }
}
