package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.feature.publishing.legacy.LegacyApp;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.peer.rpc.RemoteNode;
import org.carrel.peer.transport.ErrorResponse;

/// A client for the publishing service of another node.
public record RemotePublishing(RemoteNode node) implements PublishService {
    /// The time allowed for a response, in addition to any waiting time that the call itself specifies.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Override
    public List<String> toolVersions(String tool) throws IOException, InterruptedException {
        return node.call(PublishingCalls.TOOL_VERSIONS, new PublishingCalls.ToolName(tool), TIMEOUT)
                .versions();
    }

    @Override
    public Optional<String> build(PublishedApp app, Deployment deployment) throws IOException, InterruptedException {
        try {
            return node.call(PublishingCalls.START_BUILD, new PublishingCalls.Build(app, deployment), TIMEOUT)
                    .why();
        } catch (ErrorResponse error) {
            // COMPAT(c597d6f5): An older node has only the call `BUILD`.
            if (!error.isUnknownCall()) throw error;
            return node.call(PublishingCalls.BUILD, LegacyApp.Build.of(app, deployment), TIMEOUT)
                    .why();
        }
    }

    @Override
    public Optional<String> buildEnvironment(EnvironmentBuild request) throws IOException, InterruptedException {
        return node.call(PublishingCalls.BUILD_ENVIRONMENT, request, TIMEOUT).why();
    }

    @Override
    public Optional<BuildStatus> status(String deployment, int first, Duration wait)
            throws IOException, InterruptedException {
        var request = new PublishingCalls.StatusRequest(deployment, first, wait.toMillis());
        return node.call(PublishingCalls.STATUS, request, wait.plus(TIMEOUT)).status();
    }

    @Override
    public boolean fetchRelease(Release release) throws IOException, InterruptedException {
        return node.call(PublishingCalls.HOLD, release, MAX_WAIT.plus(TIMEOUT)).whole();
    }
}
