package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.base.RandomBytes;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.cluster.content.SharedContent;
import org.carrel.domain.Digest;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;
import org.carrel.feature.publishing.api.BuiltPackages;
import org.carrel.feature.publishing.api.Language;
import org.carrel.feature.publishing.api.PackageBuilder;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;

/// Builds the packages of an environment as a release that contains no app.
public final class EnvironmentBuilder implements PackageBuilder {
    /// The prefix of the files in a release's directory whose modification time is an app's last start with the
    /// release.
    private static final String USED_BY = "used-by-";
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private final Parts parts;
    private final EnvironmentReleases retained;
    /// @param builds whether this node runs sessions, and can therefore build
    public record Parts(
            boolean builds,
            SharedContent archives,
            ReleaseFiles files,
            ReleaseInstaller installer,
            PublishPeers others,
            PublishingRules rules,
            InstantSource time) {}

    public EnvironmentBuilder(Parts parts) {
        this.parts = parts;
        retained = new EnvironmentReleases(parts);
    }

    public EnvironmentReleases retained() {
        return retained;
    }

    @Override
    public StartedBuild start(Language language, byte[] file, Optional<String> version)
            throws IOException, InterruptedException {
        Digest bundle = parts.archives().put(BundleArchive.ofFile(language.fileName(), file));
        var request = new PublishService.EnvironmentBuild(RandomBytes.hex(8), bundle, language, version);
        try {
            NodeName node = new BuildNodes(parts.others(), parts.builds())
                    .offer((_, service) -> service.buildEnvironment(request));
            return new StartedBuild(request.id(), node, parts.time().instant());
        } catch (PublishRefusal refused) {
            throw new IOException("no server can build the environment: " + reworded(refused.reason()), refused);
        }
    }

    @Override
    public Progress progress(StartedBuild started, int first, Duration wait) throws InterruptedException {
        try {
            return parts.others()
                    .at(started.node())
                    .status(started.id(), first, wait)
                    .map(EnvironmentBuilder::progressOf)
                    .orElseGet(() -> failure("Carrel was restarted on server " + started.node()));
        } catch (IOException unreachable) {
            // The time limit applies separately to the wait and to the build.
            Instant deadline =
                    started.startedAt().plus(parts.rules().builds().timeout().multipliedBy(2));
            if (parts.others().isUnreachable(started.node())
                    || parts.time().instant().isAfter(deadline))
                return failure("the server " + started.node() + " stopped responding");
            Thread.sleep(PAUSE);
            return new Progress(List.of(), Optional.empty());
        }
    }

    private static Progress failure(String event) {
        return new Progress(List.of(), Optional.of(Result.failed(event + " during the build; try again")));
    }

    private static Progress progressOf(PublishService.BuildStatus status) {
        Deployment.Outcome outcome = status.outcome();
        if (outcome.state() == Deployment.State.RUNNING) return new Progress(status.lines(), Optional.empty());
        Optional<BuiltPackages> packages = status.release()
                .map(it -> new BuiltPackages(it.files().value(), it.packages().value(), it.runtime()));
        return new Progress(
                List.of(),
                Optional.of(new Result(
                        packages, reworded(outcome.error()), outcome.log().map(Digest::value))));
    }
    /// The builder's advice is written for publishers.
    private static String reworded(String message) {
        return message.replace("publish again", "try again").replace("Publish again", "Try again");
    }

    @Override
    public List<String> log(Result result) throws InterruptedException {
        return BuildLog.read(result.log().map(Digest::new), parts.archives());
    }

    @Override
    public void retain(Set<Result> results) {
        retained.retain(
                results.stream()
                        .flatMap(it -> it.packages().stream())
                        .map(EnvironmentBuilder::release)
                        .collect(Collectors.toSet()),
                results.stream()
                        .flatMap(it -> it.log().stream())
                        .map(Digest::new)
                        .collect(Collectors.toSet()));
    }

    @Override
    public Path directory(BuiltPackages packages) {
        return parts.files().directory(release(packages));
    }

    @Override
    public Optional<String> problem(BuiltPackages packages) {
        return parts.installer().problem(release(packages));
    }

    @Override
    public boolean awaitDirectory(Path directory, AppId app, Duration wait) throws IOException, InterruptedException {
        for (Release release : retained.releases())
            if (parts.files().directory(release).equals(directory)
                    && !parts.installer().awaitRunnable(release, wait)) return false;
        if (!PrivateDirectory.list(parts.files().releases()).contains(directory))
            throw new IOException("the app's environment has changed; start the session again");
        Path marker = Files.write(directory.resolve(USED_BY + app), new byte[0]);
        Files.setLastModifiedTime(marker, FileTime.from(parts.time().instant()));
        return true;
    }
    /// Returns the releases that these sessions may have started with, in the form of `ReleaseCleanup.used`.
    public Set<Path> directoriesUsedBy(Collection<Session> sessions) {
        try {
            Set<Path> used = new HashSet<>();
            for (Path release : PrivateDirectory.list(parts.files().releases()))
                for (Path file : PrivateDirectory.list(release))
                    if (marksUseByAny(file, sessions)) used.add(release.resolve("app"));
            return used;
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static boolean marksUseByAny(Path file, Collection<Session> sessions) throws IOException {
        if (!String.valueOf(file.getFileName()).startsWith(USED_BY)) return false;
        // The margin covers warm sessions, whose start time changes when a user claims them.
        Instant lastStart = Files.getLastModifiedTime(file).toInstant().plus(ReleaseCleanup.MIN_AGE);
        return sessions.stream()
                .anyMatch(it -> file.endsWith(USED_BY + it.app()) && it.since().isBefore(lastStart));
    }

    private static Release release(BuiltPackages packages) {
        return new Release(new Digest(packages.files()), new Digest(packages.packages()), packages.runtime());
    }
}
