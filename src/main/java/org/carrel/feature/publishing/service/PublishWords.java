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

}
