package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.carrel.cluster.rpc.RemoteNode;
import org.carrel.cluster.transport.ErrorResponse;
import org.carrel.feature.publishing.legacy.LegacyApp;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;

/// Another node's part in publishing.
public record RemotePublishing(RemoteNode node) implements PublishDesk {
    /// beyond what a call waits for by its own word
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    /// a disk or a network may be slow
    private static final Duration PIECE_PATIENCE = Duration.ofSeconds(30);

    @Override
    public Optional<String> build(PublishedApp app, Deployment deployment) throws IOException, InterruptedException {
        try {
            return node.call(PublishingCalls.START_BUILD, new PublishWords.Build(app, deployment), PATIENCE)
                    .why();
        } catch (ErrorResponse error) {
            if (!error.isUnknownCall()) throw error;
            return node.call(PublishingCalls.BUILD, LegacyApp.Build.of(app, deployment), PATIENCE)
                    .why();
        }
    }

    @Override
    public Optional<BuildStatus> status(String deployment, int first, Duration wait)
            throws IOException, InterruptedException {
        return node.call(
                        PublishingCalls.STATUS,
                        new PublishWords.AskStatus(deployment, first, wait.toMillis()),
                        wait.plus(PATIENCE))
                .status();
    }

    @Override
    public Optional<byte[]> piece(Digest archive, long offset) throws IOException, InterruptedException {
        return node.call(PublishingCalls.PIECE, new PublishWords.AskArchive(archive, offset), PIECE_PATIENCE)
                .bytes();
    }

    @Override
    public boolean hold(Release release) throws IOException, InterruptedException {
        return node.call(PublishingCalls.HOLD, release, WAIT_MOST.plus(PATIENCE))
                .whole();
    }
}
