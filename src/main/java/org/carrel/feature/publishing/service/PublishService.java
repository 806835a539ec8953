package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.Digest;
import org.carrel.domain.Require;
import org.carrel.feature.publishing.api.Language;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;

/// One node's operations for building and distributing published apps, called locally or over a peer connection. Every
/// method may block.
public interface PublishService {
    /// The maximum time that a call waits for a build's progress or for a release.
    Duration MAX_WAIT = Duration.ofSeconds(5);

    /// See `Toolchain.toolVersions`.
    List<String> toolVersions(String tool) throws IOException, InterruptedException;

    /// Starts building the deployment's version. Only gateways may write the records of published apps, so the
    /// build node does not record the result. A gateway must fetch the result with `status`.
    /// @return empty if the build started. Otherwise, a message that says why this node cannot build the version
    ///     and what to do
    Optional<String> build(PublishedApp app, Deployment deployment) throws IOException, InterruptedException;

    /// Like `build`, but only installs and distributes packages.
    Optional<String> buildEnvironment(EnvironmentBuild request) throws IOException, InterruptedException;

    /// @param id identifies the build in calls to `status`
    /// @param bundle an archive that contains the language's list of packages
    /// @param version the version of the language, or empty for the node's default version
    record EnvironmentBuild(String id, Digest bundle, Language language, Optional<String> version) {
        public EnvironmentBuild {
            Require.require(id != null && bundle != null && language != null, "the build request is incomplete");
        }
    }

    /// @param first the first log line to return, starting at 0
    /// @return the build's status, or empty if the node has restarted and no longer knows the build
    Optional<BuildStatus> status(String deployment, int first, Duration wait) throws IOException, InterruptedException;

    /// Makes the node download a release from the other nodes, and waits briefly for the download.
    /// @return whether the node has the complete release
    /// @throws IOException if the call or the download fails
    boolean fetchRelease(Release release) throws IOException, InterruptedException;

    /// @param lines the log of a running build, starting at the requested line
    /// @param release the release, if the build succeeded
    record BuildStatus(List<String> lines, Deployment.Outcome outcome, Optional<Release> release) {
        public BuildStatus {
            lines = List.copyOf(lines);
        }
    }
}
