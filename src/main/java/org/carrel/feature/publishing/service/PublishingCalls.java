package org.carrel.feature.publishing.service;

import static org.carrel.cluster.rpc.NodeCall.AGENTS;
import static org.carrel.cluster.rpc.NodeCall.ANY;
import static org.carrel.cluster.rpc.NodeCall.GATEWAYS;

import java.io.IOException;
import java.time.Duration;
import org.carrel.cluster.rpc.NodeCall;
import org.carrel.cluster.rpc.NodeProtocol;
import org.carrel.cluster.rpc.NodeServer;
import org.carrel.cluster.trust.Peer;
import org.carrel.feature.publishing.legacy.LegacyApp;
import org.carrel.feature.publishing.model.Release;

/// The calls between nodes that build published apps and transfer their files.
public final class PublishingCalls {
    /// replaced by `START_BUILD`
    public static final NodeCall<LegacyApp.Build, PublishMessages.BuildResponse> BUILD = new NodeCall<>(
            "/v1/published/build",
            GATEWAYS,
            AGENTS,
            LegacyApp.Build.class,
            PublishMessages.BuildResponse.class,
            PublishingCalls::legacyBuild);

    public static final NodeCall<PublishMessages.Build, PublishMessages.BuildResponse> START_BUILD = new NodeCall<>(
            "/v1/published/start-build",
            GATEWAYS,
            AGENTS,
            PublishMessages.Build.class,
            PublishMessages.BuildResponse.class,
            PublishingCalls::build);

    public static final NodeCall<PublishMessages.StatusRequest, PublishMessages.MaybeStatus> STATUS = new NodeCall<>(
            "/v1/published/status",
            GATEWAYS,
            AGENTS,
            PublishMessages.StatusRequest.class,
            PublishMessages.MaybeStatus.class,
            PublishingCalls::status);

    public static final NodeCall<PublishMessages.ArchiveRequest, PublishMessages.MaybePiece> PIECE = new NodeCall<>(
            "/v1/published/piece",
            ANY,
            ANY,
            PublishMessages.ArchiveRequest.class,
            PublishMessages.MaybePiece.class,
            PublishingCalls::piece);

    public static final NodeCall<Release, PublishMessages.HoldResponse> HOLD = new NodeCall<>(
            "/v1/published/hold",
            AGENTS,
            ANY,
            Release.class,
            PublishMessages.HoldResponse.class,
            PublishingCalls::hold);

    private PublishingCalls() {}

    public static void addTo(NodeProtocol protocol) {
        protocol.add(BUILD, START_BUILD, STATUS, PIECE, HOLD);
        protocol.addClient(PublishService.class, "published apps", RemotePublishing::new);
    }

    private static PublishMessages.BuildResponse build(NodeServer server, Peer peer, PublishMessages.Build request)
            throws IOException, InterruptedException {
        return new PublishMessages.BuildResponse(
                server.api(PublishService.class).build(request.app(), request.deployment()));
    }

    private static PublishMessages.BuildResponse legacyBuild(NodeServer server, Peer peer, LegacyApp.Build request)
            throws IOException, InterruptedException {
        return build(
                server,
                peer,
                new PublishMessages.Build(
                        request.app().view(), request.deployment().current()));
    }

    private static PublishMessages.MaybeStatus status(
            NodeServer server, Peer peer, PublishMessages.StatusRequest request)
            throws IOException, InterruptedException {
        Duration wait = bounded(request.waitMillis(), PublishService.MAX_WAIT);
        return new PublishMessages.MaybeStatus(
                server.api(PublishService.class).status(request.deployment(), Math.max(0, request.first()), wait));
    }

    private static PublishMessages.MaybePiece piece(
            NodeServer server, Peer peer, PublishMessages.ArchiveRequest request)
            throws IOException, InterruptedException {
        return new PublishMessages.MaybePiece(
                server.api(PublishService.class).piece(request.archive(), request.offset()));
    }

    private static PublishMessages.HoldResponse hold(NodeServer server, Peer peer, Release request)
            throws IOException, InterruptedException {
        return new PublishMessages.HoldResponse(server.api(PublishService.class).fetchRelease(request));
    }

    private static Duration bounded(long millis, Duration max) {
        return Duration.ofMillis(Math.clamp(millis, 0, max.toMillis()));
    }
}
