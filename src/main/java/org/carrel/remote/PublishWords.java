package org.carrel.remote;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.publish.Deployment;
import org.carrel.domain.publish.Digest;
import org.carrel.domain.publish.PublishedApp;
import org.carrel.domain.publish.Release;
import org.carrel.legacy.LegacyApp;
import org.carrel.port.PublishDesk;
import org.carrel.trust.Peer;

/// The calls about published apps, as JSON.
final class PublishWords {
    private PublishWords() {}

    record Build(PublishedApp app, Deployment deployment) {
        Build {
            Wire.must(app, "app");
            Wire.must(deployment, "deployment");
        }
    }

    record Objection(Optional<String> why) {}

    record AskStatus(String deployment, int first, long waitMillis) {
        AskStatus {
            Wire.must(deployment, "deployment");
        }
    }

    record MaybeStatus(Optional<PublishDesk.BuildStatus> status) {}

    record AskArchive(Digest archive, long offset) {
        AskArchive {
            Wire.must(archive, "archive");
        }
    }

    /// @param bytes base64
    record MaybePiece(Optional<byte[]> bytes) {}

    record Held(boolean whole) {}

    static Objection build(NodeServer here, Peer peer, Build asked) throws IOException, InterruptedException {
        return new Objection(here.publishing().build(asked.app(), asked.deployment()));
    }

    static Objection legacyBuild(NodeServer here, Peer peer, LegacyApp.Build asked)
            throws IOException, InterruptedException {
        return build(
                here, peer, new Build(asked.app().view(), asked.deployment().current()));
    }

    static MaybeStatus status(NodeServer here, Peer peer, AskStatus asked) throws IOException, InterruptedException {
        Duration wait = bounded(asked.waitMillis(), PublishDesk.WAIT_MOST);
        return new MaybeStatus(here.publishing().status(asked.deployment(), Math.max(0, asked.first()), wait));
    }

    static MaybePiece piece(NodeServer here, Peer peer, AskArchive asked) throws IOException, InterruptedException {
        return new MaybePiece(here.publishing().piece(asked.archive(), asked.offset()));
    }

    static Held hold(NodeServer here, Peer peer, Release asked) throws IOException, InterruptedException {
        return new Held(here.publishing().hold(asked));
    }

    private static Duration bounded(long millis, Duration most) {
        return Duration.ofMillis(Math.clamp(millis, 0, most.toMillis()));
    }
}
