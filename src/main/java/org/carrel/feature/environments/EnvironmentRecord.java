package org.carrel.feature.environments;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.app.AppId;
import org.carrel.domain.replication.Edited;
import org.carrel.domain.replication.Latest;
import org.carrel.feature.publishing.api.BuiltPackages;
import org.carrel.feature.publishing.api.Language;
import org.carrel.feature.publishing.api.PackageBuilder;

/// The replicated state of one app's environment for one language.
///
/// Any gateway may record the result of a build, possibly late. A result's revision therefore follows from its build's
/// revision: a failure is one higher, and a success is two higher. A user's next change is higher than both.
/// @param active the successful build that new sessions use
/// @param newest the build that was started last
public record EnvironmentRecord(Latest<Optional<Build>> active, Latest<Optional<Build>> newest) implements Edited {
    private static final int MAX_RECORDS = 10_000;
    private static final int FAILURE = 1;
    private static final int SUCCESS = 2;
    static final EnvironmentRecord NONE =
            new EnvironmentRecord(Latest.initial(Optional.empty()), Latest.initial(Optional.empty()));
    public static final RecordType<EnvironmentRecord> TYPE = RecordType.of(
                    "environments", EnvironmentRecord.class, EnvironmentRecord::merged, MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES);
    /// One build of the environment.
    /// @param by the name of the user who started the build, for display only
    /// @param result empty while the build runs
    public record Build(PackageBuilder.StartedBuild job, String by, Optional<PackageBuilder.Result> result) {
        Optional<BuiltPackages> packages() {
            return result.flatMap(PackageBuilder.Result::packages);
        }
    }

    static String key(AppId app, Language language) {
        return app + "/" + language.word();
    }

    Optional<PackageBuilder.StartedBuild> runningBuild() {
        return newest.value().filter(it -> it.result().isEmpty()).map(Build::job);
    }

    Stream<PackageBuilder.Result> results() {
        return Stream.of(active, newest).flatMap(it -> it.value().flatMap(Build::result).stream());
    }

    EnvironmentRecord started(PackageBuilder.StartedBuild started, String user, Instant now, String writer) {
        long rank = Math.max(newest.revision() + SUCCESS, newest.rankAt(now));
        return new EnvironmentRecord(
                active, request().setAbove(rank, Optional.of(new Build(started, user, Optional.empty())), writer));
    }
    /// Ignores the result if the build has been replaced or removed.
    EnvironmentRecord ended(PackageBuilder.StartedBuild started, PackageBuilder.Result result, String writer) {
        if (!runningBuild().equals(Optional.of(started))) return this;
        boolean succeeded = result.packages().isPresent();
        // If two builds were started concurrently, their results must be ordered in the same way as the builds.
        Latest<Optional<Build>> ended = new Latest<>(
                newest.revision() + (succeeded ? SUCCESS : FAILURE),
                newest.writer() + "/" + writer,
                newest.value().map(it -> new Build(started, it.by(), Optional.of(result))),
                newest.replaced());
        return new EnvironmentRecord(succeeded ? ended : active, ended);
    }

    EnvironmentRecord removed(Instant now, String writer) {
        Latest<Optional<Build>> none = request().revokeAt(now, Optional.empty(), writer);
        return new EnvironmentRecord(none, none);
    }

    /// Returns the user's last change, as it was before its result was recorded.
    private Latest<Optional<Build>> request() {
        return newest.value()
                .flatMap(Build::result)
                .map(result -> new Latest<>(
                        newest.revision() - (result.packages().isPresent() ? SUCCESS : FAILURE),
                        newest.writer().replaceFirst("/.*", ""),
                        newest.value().map(it -> new Build(it.job(), it.by(), Optional.empty())),
                        newest.replaced()))
                .orElse(newest);
    }

    EnvironmentRecord merged(EnvironmentRecord other) {
        return new EnvironmentRecord(active.merged(other.active), newest.merged(other.newest));
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return Map.of("environment", request());
    }
}
