package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;

/// One node's operations for building and distributing published apps, called locally or over a peer connection. Every
/// method may block.
public interface PublishService {
    /// The maximum size of a piece.
    int MAX_PIECE_BYTES = 1 << 20;
    /// The maximum time that a call waits for a build's progress or for a release.
    Duration MAX_WAIT = Duration.ofSeconds(5);

    /// Starts building the deployment's version. The builder reports the result only on request and does not store
    /// it, because only gateways may write the records of published apps.
    /// @return the reason why this node cannot build the version and what to do, or empty if the build started
    Optional<String> build(PublishedApp app, Deployment deployment) throws IOException, InterruptedException;

    /// @param first the first log line to return, starting at 0
    /// @return the status, or empty if the node does not know the build because it was restarted
    Optional<BuildStatus> status(String deployment, int first, Duration wait) throws IOException, InterruptedException;

    /// Returns a piece of an archive. The result is a zero-length array at the end of the archive, or empty if the
    /// node does not have the archive.
    Optional<byte[]> piece(Digest archive, long offset) throws IOException, InterruptedException;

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
