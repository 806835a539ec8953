package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;

/// This node's publishing service, which handles both local and remote calls.
public record LocalPublishService(ReleaseInstaller installer, BuildRunner builds) implements PublishService {

    @Override
    public List<String> toolVersions(String tool) throws InterruptedException {
        return builds.toolchain().toolVersions(tool);
    }

    @Override
    public Optional<String> build(PublishedApp app, Deployment deployment) throws InterruptedException {
        return builds.start(app, deployment);
    }

    @Override
    public Optional<String> buildEnvironment(EnvironmentBuild request) throws InterruptedException {
        return builds.start(request);
    }

    @Override
    public Optional<BuildStatus> status(String deployment, int first, Duration wait) throws InterruptedException {
        return builds.status(deployment, first, wait);
    }

    @Override
    public boolean fetchRelease(Release release) throws IOException, InterruptedException {
        return installer.awaitDownload(release, MAX_WAIT);
    }
}
