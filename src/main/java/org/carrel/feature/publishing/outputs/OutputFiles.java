package org.carrel.feature.publishing.outputs;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.Loop;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.domain.Digest;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Output;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.runs.Run;
import org.carrel.feature.publishing.runs.RunHistory;
import org.carrel.feature.publishing.runs.RunStore;
import org.carrel.feature.publishing.service.PublishPeers;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.service.ReleaseFiles;
import org.carrel.feature.publishing.service.Renderer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the outputs and logs of the recorded runs on this node, and points each version's sessions at its newest
/// output. While an output cannot be downloaded, the node serves the one before it.
public final class OutputFiles implements AutoCloseable {
    private static final Duration LOOP_INTERVAL = Duration.ofSeconds(2);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);
    private static final Duration MAX_RETRY_INTERVAL = Duration.ofMinutes(10);
    private static final Logger log = LoggerFactory.getLogger(OutputFiles.class);

    private final Parts parts;
    private final Loop loop = Loop.onDemand("run-outputs", LOOP_INTERVAL, this::update);
    /// The archives of each app's runs, by GUID.
    private final Map<String, Set<Digest>> needed = new ConcurrentHashMap<>();
    private final Set<Digest> dropped = ConcurrentHashMap.newKeySet();
    /// When to update each app whose files are incomplete, by GUID.
    private final Map<String, Instant> due = new ConcurrentHashMap<>();

    private final Map<Digest, Missing> missing = new ConcurrentHashMap<>();

    /// An archive that could not be downloaded. Each delay is as long as the archive has been missing, so it doubles.
    private record Missing(Instant since, Instant lastAttempt) {
        Instant nextAttempt() {
            return lastAttempt.plusSeconds(Math.clamp(
                    Duration.between(since, lastAttempt).toSeconds(),
                    RETRY_INTERVAL.toSeconds(),
                    MAX_RETRY_INTERVAL.toSeconds()));
        }
    }

    public record Parts(
            PublishedAppStore apps,
            RunStore runs,
            ArchiveStore archives,
            ReleaseFiles files,
            Renderer renderer,
            PublishPeers others,
            InstantSource time) {}

    public OutputFiles(Parts parts) {
        this.parts = parts;
    }

    /// Call this method once the other nodes can be reached.
    public void start() {
        parts.archives()
                .retain(archive -> needed.entrySet().stream()
                        .anyMatch(it -> it.getValue().contains(archive)
                                && parts.apps().find(it.getKey()).isPresent()));
        parts.runs().records().subscribe(this::changed);
    }

    /// Returns the outputs of the app's kept versions, newest first, without blocking.
    public List<Output> of(PublishedApp app) {
        return parts.runs().of(app.guid()).runs().stream()
                .flatMap(run -> outputOf(app, run).stream())
                .toList();
    }

    private static Optional<Output> outputOf(PublishedApp app, Run run) {
        return app.history()
                .version(run.version())
                .filter(version -> version.release().isPresent())
                .flatMap(version -> run.output()
                        .map(files ->
                                new Output(run.id(), run.result().orElseThrow().at(), version, files)));
    }

    /// Returns the release that viewers of a built version see now.
    public Release current(PublishedApp app, AppVersion version)
            throws PublishRefusal, IOException, InterruptedException {
        // A node with an engine downloads files only when they are requested.
        if (parts.others().hasLocalEngine()) {
            Optional<Digest> wanted =
                    parts.runs().of(app.guid()).latestOutput(version.id()).flatMap(Run::output);
            if (wanted.isPresent()) fetchIfDue(wanted.get());
        }
        Release built = version.release().orElseThrow();
        Optional<Digest> output = newestStored(app, version);
        if (output.isEmpty()) return built;
        Map<String, String> runtime = new HashMap<>(built.runtime());
        runtime.put("entry", parts.renderer().startPage(parts.files().tree(output.get())));
        return new Release(output.get(), built.packages(), runtime);
    }

    /// Returns the directory with the output's files, which are downloaded first if necessary.
    Path directory(Output output) throws PublishRefusal, IOException, InterruptedException {
        if (!fetch(output.files()))
            throw new PublishRefusal(503, "no reachable server has this output; try again later");
        return parts.files().tree(output.files());
    }

    private Optional<Digest> newestStored(PublishedApp app, AppVersion version) {
        return of(app).stream()
                .filter(it -> it.version().id() == version.id())
                .map(Output::files)
                .filter(parts.archives()::has)
                .findFirst();
    }

    private void changed(String guid, RunHistory history) {
        Set<Digest> archives = history.runs().stream()
                .flatMap(run -> run.result().stream())
                .flatMap(it -> Stream.concat(it.output().stream(), it.log().stream()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        Set<Digest> before = Objects.requireNonNullElse(needed.put(guid, archives), Set.of());
        before.stream().filter(it -> !archives.contains(it)).forEach(dropped::add);
        // This makes `ObsoleteAppSessions` check the sessions.
        if (!before.equals(archives)) parts.apps().signalChange();
        due.put(guid, Instant.MIN);
        loop.request();
    }

    private boolean update() throws IOException, InterruptedException {
        // Without this, a frequent schedule would fill the disk while its outputs wait for the cleanup's minimum age.
        for (Digest archive : dropped) {
            dropped.remove(archive);
            missing.remove(archive);
            parts.files().expire(archive);
        }
        for (Map.Entry<String, Instant> app : due.entrySet()) {
            if (app.getValue().isAfter(parts.time().instant())) continue;
            due.remove(app.getKey());
            if (!update(app.getKey()))
                due.putIfAbsent(app.getKey(), parts.time().instant().plus(RETRY_INTERVAL));
        }
        return !due.isEmpty();
    }

    /// @return whether the app's files are complete
    private boolean update(String guid) throws InterruptedException {
        // The runs can arrive before the app's record.
        Optional<PublishedApp> app = parts.apps().findIncludingDeleted(guid);
        if (app.isEmpty()) return false;
        if (app.get().deleted() || parts.others().hasLocalEngine()) return true;
        try {
            // The newest output is normally here already, and must not wait for other downloads.
            link(app.get());
            boolean isComplete = parts.runs().of(guid).runs().stream()
                    .limit(1)
                    .allMatch(run ->
                            run.output().isEmpty() || outputOf(app.get(), run).isPresent());
            for (Digest archive : needed.getOrDefault(guid, Set.of())) isComplete &= fetchIfDue(archive);
            link(app.get());
            return isComplete;
        } catch (IOException failed) {
            log.warn("could not unpack an output app={} cause=\"{}\"", app.get().app(), failed.getMessage());
            return false;
        }
    }

    private void link(PublishedApp app) throws IOException {
        // A deleted output must disappear even if its replacement cannot be unpacked.
        Set<Digest> kept = needed.getOrDefault(app.guid(), Set.of());
        for (AppVersion version : app.history().built().toList())
            parts.files().unlinkOutputUnless(app.guid(), version, kept);
        for (AppVersion version : app.history().built().toList()) {
            Optional<Digest> output = newestStored(app, version);
            if (output.isPresent()) parts.files().linkOutput(app.guid(), version, output.get());
        }
    }

    private boolean fetchIfDue(Digest archive) throws InterruptedException {
        Missing known = missing.get(archive);
        return (known == null || !parts.time().instant().isBefore(known.nextAttempt())) && fetch(archive);
    }

    private boolean fetch(Digest archive) throws InterruptedException {
        try {
            parts.others().fetch(archive, parts.archives());
            missing.remove(archive);
            return true;
        } catch (IOException failed) {
            Instant now = parts.time().instant();
            missing.compute(archive, (_, known) -> new Missing(known == null ? now : known.since(), now));
            log.debug("could not fetch the files of a run cause=\"{}\"", failed.getMessage());
            return false;
        }
    }

    @Override
    public void close() {
        loop.close();
    }
}
