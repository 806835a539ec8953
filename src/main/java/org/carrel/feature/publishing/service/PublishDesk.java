package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;

/// One node's part in publishing: this one's own, or another's through its door. All of it may block.
public interface PublishDesk {
    /// Most bytes of a piece.
    int PIECE = 1 << 20;
    /// The longest that a call waits for news of a build, or for a release.
    Duration WAIT_MOST = Duration.ofSeconds(5);

    /// Begins to build the deployment's version. What comes of it the builder tells who asks, and writes nowhere: only
    /// gateways are believed about published apps.
    /// @return why this machine can't, with the next step
    Optional<String> build(PublishedApp app, Deployment deployment) throws IOException, InterruptedException;

    /// @param first as in `Publishing.await`
    /// @return empty when no such build is known there: it was lost by a restart
    Optional<BuildStatus> status(String deployment, int first, Duration wait) throws IOException, InterruptedException;

    /// @return of no length at the archive's end; empty when it isn't there
    Optional<byte[]> piece(Digest archive, long offset) throws IOException, InterruptedException;

    /// Gets all of a release from the others, and waits a moment for that.
    /// @return whether it has all
    /// @throws IOException also when it can't get it
    boolean hold(Release release) throws IOException, InterruptedException;

    /// @param lines   of its log, from the one that was asked for, while it runs
    /// @param release where it succeeded
    record BuildStatus(List<String> lines, Deployment.Outcome outcome, Optional<Release> release) {
        public BuildStatus {
            lines = List.copyOf(lines);
        }
    }
}
