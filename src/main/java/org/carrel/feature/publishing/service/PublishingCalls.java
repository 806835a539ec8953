package org.carrel.feature.publishing.service;

import static org.carrel.peer.rpc.NodeCall.AGENTS;
import static org.carrel.peer.rpc.NodeCall.ANY;
import static org.carrel.peer.rpc.NodeCall.GATEWAYS;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.trust.Peer;
import org.carrel.feature.publishing.legacy.LegacyApp;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.peer.rpc.NodeServer;

/// The calls between nodes that build and distribute published apps.
public final class PublishingCalls {
    /// COMPAT(c597d6f5): The call with which earlier Carrel versions start a build. `START_BUILD` replaces it.
    public static final NodeCall<LegacyApp.Build, BuildResponse> BUILD = new NodeCall<>(
            "/v1/published/build",
            GATEWAYS,
            AGENTS,
            LegacyApp.Build.class,
            BuildResponse.class,
            PublishingCalls::legacyBuild);

    public static final NodeCall<Build, BuildResponse> START_BUILD = new NodeCall<>(
            "/v1/published/start-build", GATEWAYS, AGENTS, Build.class, BuildResponse.class, PublishingCalls::build);

    public static final NodeCall<PublishService.EnvironmentBuild, BuildResponse> BUILD_ENVIRONMENT = new NodeCall<>(
            "/v1/published/build-environment",
            GATEWAYS,
            AGENTS,
            PublishService.EnvironmentBuild.class,
            BuildResponse.class,
            (server, _, request) ->
                    new BuildResponse(server.api(PublishService.class).buildEnvironment(request)));
    public static final NodeCall<StatusRequest, MaybeStatus> STATUS = new NodeCall<>(
            "/v1/published/status", GATEWAYS, AGENTS, StatusRequest.class, MaybeStatus.class, PublishingCalls::status);

    public static final NodeCall<Release, HoldResponse> HOLD =
            new NodeCall<>("/v1/published/hold", AGENTS, ANY, Release.class, HoldResponse.class, PublishingCalls::hold);
    public static final NodeCall<ToolName, ToolVersions> TOOL_VERSIONS = new NodeCall<>(
            "/v1/published/tool-versions",
            GATEWAYS,
            AGENTS,
            ToolName.class,
            ToolVersions.class,
            (server, _, request) ->
                    new ToolVersions(server.api(PublishService.class).toolVersions(request.tool())));

    @RequiredFields
    public record ToolName(String tool) {}

    @RequiredFields
    public record ToolVersions(List<String> versions) {}

    @RequiredFields
    public record Build(PublishedApp app, Deployment deployment) {}

    public record BuildResponse(Optional<String> why) {}

    @RequiredFields
    public record StatusRequest(String deployment, int first, long waitMillis) {}

    public record MaybeStatus(Optional<PublishService.BuildStatus> status) {}

    public record HoldResponse(boolean whole) {}

    private PublishingCalls() {}

    public static void addTo(NodeProtocol protocol) {
        protocol.add(BUILD, START_BUILD, BUILD_ENVIRONMENT, STATUS, HOLD, TOOL_VERSIONS);
        protocol.addClient(PublishService.class, "published apps", RemotePublishing::new);
    }

    private static BuildResponse build(NodeServer server, Peer peer, Build request)
            throws IOException, InterruptedException {
        return new BuildResponse(server.api(PublishService.class).build(request.app(), request.deployment()));
    }

    private static BuildResponse legacyBuild(NodeServer server, Peer peer, LegacyApp.Build request)
            throws IOException, InterruptedException {
        return build(
                server,
                peer,
                new Build(request.app().view(), request.deployment().current()));
    }

    private static MaybeStatus status(NodeServer server, Peer peer, StatusRequest request)
            throws IOException, InterruptedException {
        Duration wait = Duration.ofMillis(Math.clamp(request.waitMillis(), 0, PublishService.MAX_WAIT.toMillis()));
        return new MaybeStatus(
                server.api(PublishService.class).status(request.deployment(), Math.max(0, request.first()), wait));
    }

    private static HoldResponse hold(NodeServer server, Peer peer, Release request)
            throws IOException, InterruptedException {
        return new HoldResponse(server.api(PublishService.class).fetchRelease(request));
    }
}
