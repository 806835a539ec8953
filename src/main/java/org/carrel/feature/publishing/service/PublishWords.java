package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.carrel.cluster.rpc.NodeServer;
import org.carrel.cluster.rpc.Wire;
import org.carrel.cluster.trust.Peer;
import org.carrel.feature.publishing.legacy.LegacyApp;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;

/// The calls about published apps, as JSON.
public final class PublishWords {
    private PublishWords() {}

    public record Build(PublishedApp app, Deployment deployment) {
        public Build {
            Wire.must(app, "app");
            Wire.must(deployment, "deployment");
        }
    }

    public record Objection(Optional<String> why) {}

    public record AskStatus(String deployment, int first, long waitMillis) {
        public AskStatus {
            Wire.must(deployment, "deployment");
        }
    }

    public record MaybeStatus(Optional<PublishDesk.BuildStatus> status) {}

    public record AskArchive(Digest archive, long offset) {
        public AskArchive {
            Wire.must(archive, "archive");
        }
    }

    /// @param bytes base64
    public record MaybePiece(Optional<byte[]> bytes) {}

    public record Held(boolean whole) {}

    public static Objection build(NodeServer here, Peer peer, Build asked) throws IOException, InterruptedException {
        return new Objection(here.publishing().build(asked.app(), asked.deployment()));
    }

    public static Objection legacyBuild(NodeServer here, Peer peer, LegacyApp.Build asked)
            throws IOException, InterruptedException {
        return build(
                here, peer, new Build(asked.app().view(), asked.deployment().current()));
    }

    public static MaybeStatus status(NodeServer here, Peer peer, AskStatus asked) throws IOException, InterruptedException {
        Duration wait = bounded(asked.waitMillis(), PublishDesk.WAIT_MOST);
        return new MaybeStatus(here.publishing().status(asked.deployment(), Math.max(0, asked.first()), wait));
    }

    public static MaybePiece piece(NodeServer here, Peer peer, AskArchive asked) throws IOException, InterruptedException {
        return new MaybePiece(here.publishing().piece(asked.archive(), asked.offset()));
    }

    public static Held hold(NodeServer here, Peer peer, Release asked) throws IOException, InterruptedException {
        return new Held(here.publishing().hold(asked));
    }

    private static Duration bounded(long millis, Duration most) {
        return Duration.ofMillis(Math.clamp(millis, 0, most.toMillis()));
    }
}
