package org.carrel.feature.publishing.service;

import static org.carrel.cluster.rpc.NodeCall.AGENTS;
import static org.carrel.cluster.rpc.NodeCall.ANY;
import static org.carrel.cluster.rpc.NodeCall.GATEWAYS;

import java.io.IOException;
import java.time.Duration;
import org.carrel.cluster.rpc.NodeCall;
import org.carrel.cluster.rpc.NodeProtocol;
import org.carrel.cluster.rpc.NodeServer;
import org.carrel.cluster.rpc.Words.Nothing;
import org.carrel.cluster.trust.Peer;
import org.carrel.feature.publishing.legacy.LegacyApp;
import org.carrel.feature.publishing.model.Release;

/// The calls between nodes that build published apps and transfer their files.
public final class PublishingCalls {
    /// replaced by `START_BUILD`
    public static final NodeCall<LegacyApp.Build, PublishWords.Objection> BUILD = new NodeCall<>(
            "/v1/published/build",
            GATEWAYS,
            AGENTS,
            LegacyApp.Build.class,
            PublishWords.Objection.class,
            PublishingCalls::legacyBuild);

    public static final NodeCall<PublishWords.Build, PublishWords.Objection> START_BUILD = new NodeCall<>(
            "/v1/published/start-build",
            GATEWAYS,
            AGENTS,
            PublishWords.Build.class,
            PublishWords.Objection.class,
            PublishingCalls::build);

    public static final NodeCall<PublishWords.AskStatus, PublishWords.MaybeStatus> STATUS = new NodeCall<>(
            "/v1/published/status",
            GATEWAYS,
            AGENTS,
            PublishWords.AskStatus.class,
            PublishWords.MaybeStatus.class,
            PublishingCalls::status);

    public static final NodeCall<PublishWords.AskArchive, PublishWords.MaybePiece> PIECE = new NodeCall<>(
            "/v1/published/piece",
            ANY,
            ANY,
            PublishWords.AskArchive.class,
            PublishWords.MaybePiece.class,
            PublishingCalls::piece);

    public static final NodeCall<Release, PublishWords.Held> HOLD =
            new NodeCall<>("/v1/published/hold", AGENTS, ANY, Release.class, PublishWords.Held.class, PublishingCalls::hold);


private PublishingCalls() {}

public static void addTo(NodeProtocol protocol) {
protocol.add(BUILD, START_BUILD, STATUS, PIECE, HOLD);
protocol.addClient(PublishDesk.class, "published apps", RemotePublishing::new);
}

    private static PublishWords.Objection build(NodeServer server, Peer peer, PublishWords.Build request) throws IOException, InterruptedException {
        return new PublishWords.Objection(server.api(PublishDesk.class).build(request.app(), request.deployment()));
    }

    private static PublishWords.Objection legacyBuild(NodeServer server, Peer peer, LegacyApp.Build request)
            throws IOException, InterruptedException {
        return build(
                server, peer, new PublishWords.Build(request.app().view(), request.deployment().current()));
    }

    private static PublishWords.MaybeStatus status(NodeServer server, Peer peer, PublishWords.AskStatus request) throws IOException, InterruptedException {
        Duration wait = bounded(request.waitMillis(), PublishDesk.WAIT_MOST);
        return new PublishWords.MaybeStatus(server.api(PublishDesk.class).status(request.deployment(), Math.max(0, request.first()), wait));
    }

    private static PublishWords.MaybePiece piece(NodeServer server, Peer peer, PublishWords.AskArchive request) throws IOException, InterruptedException {
        return new PublishWords.MaybePiece(server.api(PublishDesk.class).piece(request.archive(), request.offset()));
    }

    private static PublishWords.Held hold(NodeServer server, Peer peer, Release request) throws IOException, InterruptedException {
        return new PublishWords.Held(server.api(PublishDesk.class).hold(request));
    }

    private static Duration bounded(long millis, Duration max) {
        return Duration.ofMillis(Math.clamp(millis, 0, max.toMillis()));
    }

}
