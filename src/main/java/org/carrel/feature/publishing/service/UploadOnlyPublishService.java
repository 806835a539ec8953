package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;

/// The publishing service of a node with an engine. Publishers' code must never run on such a node, because the node
/// holds the engine's credentials and may be unable to isolate users. The node only passes uploads on to the builder.
public final class UploadOnlyPublishService implements PublishService {
    private static final String REFUSAL = "sessions run on an engine, but publishing needs a node without an engine";

    @Override
    public List<String> toolVersions(String tool) {
        return List.of();
    }

    @Override
    public Optional<String> build(PublishedApp app, Deployment deployment) {
        return Optional.of(REFUSAL);
    }

    @Override
    public Optional<String> buildEnvironment(EnvironmentBuild request) {
        return Optional.of(REFUSAL);
    }

    @Override
    public Optional<BuildStatus> status(String deployment, int first, Duration wait) {
        return Optional.empty();
    }

    @Override
    public boolean fetchRelease(Release release) throws IOException {
        throw new IOException(REFUSAL);
    }
}
