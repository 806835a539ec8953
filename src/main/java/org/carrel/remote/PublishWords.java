package org.carrel.remote;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.publish.Deployment;
import org.carrel.domain.publish.Digest;
import org.carrel.domain.publish.PublishedApp;
import org.carrel.domain.publish.Release;
import org.carrel.port.News;
import org.carrel.port.PublishDesk;
import org.carrel.trust.Peer;

/// The calls about published apps, as JSON.
final class PublishWords {
    /// how long a call may wait for changes: there are hardly any
    static final Duration NEWS_PATIENCE = Duration.ofMinutes(1);

    private PublishWords() {}

    record AskChanges(String run, long position, long waitMillis) {
        AskChanges {
            Wire.must(run, "run");
        }
    }

    record Changes(String nodeId, String run, long position, List<PublishedApp> apps) {
        Changes {
            Wire.must(nodeId, "nodeId");
            Wire.must(run, "run");
            Wire.must(apps, "apps");
        }
    }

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

    static Changes changes(NodeServer here, Peer peer, AskChanges asked) throws IOException, InterruptedException {
        News<PublishedApp> news =
                here.publishing().changes(asked.run(), asked.position(), bounded(asked.waitMillis(), NEWS_PATIENCE));
        return new Changes(here.id(), news.run(), news.position(), news.items());
    }

    static Words.Nothing learn(NodeServer here, Peer peer, PublishedApp told) throws IOException, InterruptedException {
        here.publishing().learn(told);
        return new Words.Nothing();
    }

    static Objection build(NodeServer here, Peer peer, Build asked) throws IOException, InterruptedException {
        return new Objection(here.publishing().build(asked.app(), asked.deployment()));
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
