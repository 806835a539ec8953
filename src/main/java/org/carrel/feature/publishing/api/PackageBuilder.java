package org.carrel.feature.publishing.api;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;

/// Installs packages on one node and distributes them to the others, as for a published app. Callers check permissions.
public interface PackageBuilder {
    /// The longest time that `progress` waits.
    Duration MAX_WAIT = Duration.ofSeconds(5);
    /// A build that a node has accepted.
    record StartedBuild(String id, NodeName node, Instant startedAt) {}
    /// The end of a build.
    /// @param packages empty if the build failed
    /// @param error the reason for the failure, or an empty string
    /// @param log identifies the stored log
    record Result(Optional<BuiltPackages> packages, String error, Optional<String> log) {
        public static Result failed(String error) {
            return new Result(Optional.empty(), error, Optional.empty());
        }
    }
    /// Either new lines of a running build's log, or the build's result.
    record Progress(List<String> lines, Optional<Result> result) {}
    /// Starts a build without waiting for it.
    /// @param file the content of a `renv.lock` or `requirements.txt`
    /// @param version a version of the language such as `4.3`, or empty for the node's default version
    /// @throws IOException if no node can run the build; the message says why
    StartedBuild start(Language language, byte[] file, Optional<String> version)
            throws IOException, InterruptedException;
    /// Waits until the log has the line `first`, the build ends, or the time is up.
    Progress progress(StartedBuild started, int first, Duration wait) throws InterruptedException;

    List<String> log(Result result) throws InterruptedException;
    /// Sets the results whose packages and logs this node downloads and keeps. This method does not block.
    void retain(Set<Result> results);
    /// Returns the directory of the packages, which may not exist yet. It contains `library`, and a link to `library`
    /// that is named after the language's minor version, such as `r-4.3` or `python-3.11`.
    Path directory(BuiltPackages packages);
    /// Returns why the packages could not run on this node at the last check, if there was a problem.
    Optional<String> problem(BuiltPackages packages);
    /// Waits for a `directory`, and returns whether a session of the app can start with it. The directory is then kept
    /// until that session ends.
    /// @throws IOException if the packages cannot be downloaded or cannot run on this node
    boolean awaitDirectory(Path directory, AppId app, Duration wait) throws IOException, InterruptedException;
}
