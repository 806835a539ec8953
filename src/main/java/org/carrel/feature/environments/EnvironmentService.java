package org.carrel.feature.environments;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.base.Loop;
import org.carrel.base.LoopGroup;
import org.carrel.base.Trigger;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.app.AppId;
import org.carrel.feature.publishing.api.Language;
import org.carrel.feature.publishing.api.PackageBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the builds of environments and records their results. Callers check permissions.
public final class EnvironmentService implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EnvironmentService.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
    private final ReplicatedMap<EnvironmentRecord> records;
    private final PackageBuilder builder;
    private final LoopGroup followers = new LoopGroup();

    public EnvironmentService(ReplicatedMap<EnvironmentRecord> records, PackageBuilder builder) {
        this.records = records;
        this.builder = builder;
        records.subscribe((_, _) -> builder.retain(records.all().values().stream()
                .flatMap(EnvironmentRecord::results)
                .collect(Collectors.toSet())));
    }
    /// Resumes following the builds that were running when this gateway stopped.
    void resume() {
        records.all().forEach((key, record) -> record.runningBuild().ifPresent(started -> follow(key, started)));
    }

    EnvironmentRecord get(AppId app, Language language) {
        return get(EnvironmentRecord.key(app, language));
    }

    private EnvironmentRecord get(String key) {
        return records.get(key).orElse(EnvironmentRecord.NONE);
    }
    /// Starts a build. If an earlier build is still running, its result will be ignored.
    EnvironmentRecord.Build start(AppId app, Language language, byte[] file, Optional<String> version, String user)
            throws IOException, InterruptedException {
        String key = EnvironmentRecord.key(app, language);
        PackageBuilder.StartedBuild build = builder.start(language, file, version);
        EnvironmentRecord started = records.update(
                key,
                known -> known.orElse(EnvironmentRecord.NONE).started(build, user, records.now(), records.writer()));
        follow(key, build);
        records.awaitReplication();
        return started.newest().value().orElseThrow();
    }

    void remove(AppId app, Language language) throws WriteRefused {
        records.enforce(
                EnvironmentRecord.key(app, language),
                known -> known.orElse(EnvironmentRecord.NONE).removed(records.now(), records.writer()));
        records.awaitReplication();
    }
    /// Returns the log from the line `first`, or empty if `id` is not the environment's newest build.
    Optional<EnvironmentLog> readLog(AppId app, Language language, String id, int first, Duration wait)
            throws WriteRefused, InterruptedException {
        String key = EnvironmentRecord.key(app, language);
        Optional<PackageBuilder.StartedBuild> running =
                get(key).runningBuild().filter(it -> it.id().equals(id));
        List<String> lines = running.isPresent() ? poll(key, running.get(), first, wait) : List.of();
        Optional<EnvironmentRecord.Build> build =
                get(key).newest().value().filter(it -> it.job().id().equals(id));
        if (build.isEmpty()) return Optional.empty();
        if (build.get().result().isPresent()) {
            // The user's next session can start on any node.
            records.awaitReplication();
            lines = builder.log(build.get().result().get()).stream().skip(first).toList();
        }
        return Optional.of(
                new EnvironmentLog(EnvironmentBuildInfo.of(language, build.get()), lines, first + lines.size()));
    }
    /// Follows a build in the background, so that it takes effect even if nobody reads its log.
    private void follow(String key, PackageBuilder.StartedBuild started) {
        followers.start(Loop.of("environment-build", RETRY_DELAY, () -> {
            if (!get(key).runningBuild().equals(Optional.of(started))) return Trigger.END;
            try {
                poll(key, started, Integer.MAX_VALUE, PackageBuilder.MAX_WAIT);
                return Trigger.NOW;
            } catch (WriteRefused refused) {
                log.warn("could not record the result of a build environment={}", key, refused);
                return Trigger.END;
            }
        }));
    }

    private List<String> poll(String key, PackageBuilder.StartedBuild started, int first, Duration wait)
            throws WriteRefused, InterruptedException {
        PackageBuilder.Progress progress = builder.progress(started, first, wait);
        if (progress.result().isPresent())
            records.enforce(
                    key,
                    known ->
                            known.orElseThrow().ended(started, progress.result().get(), records.writer()));
        return progress.lines();
    }

    @Override
    public void close() {
        followers.close();
    }
}
