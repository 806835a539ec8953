package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;

/// What this node answers of publishing, whoever asks.
public record OwnPublishDesk(ArchiveStore archives, ReleaseKeeper keeper, Builds builds) implements PublishDesk {

    @Override
    public Optional<String> build(PublishedApp app, Deployment deployment) throws InterruptedException {
        return builds.begin(app, deployment);
    }

    @Override
    public Optional<BuildStatus> status(String deployment, int first, Duration wait) throws InterruptedException {
        return builds.status(deployment, first, wait);
    }

    @Override
    public Optional<byte[]> piece(Digest archive, long offset) throws IOException {
        return archives.piece(archive, offset);
    }

    @Override
    public boolean hold(Release release) throws IOException, InterruptedException {
        return keeper.hold(release, WAIT_MOST);
    }
}
