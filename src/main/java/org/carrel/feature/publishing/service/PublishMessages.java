package org.carrel.feature.publishing.service;

import java.util.Optional;
import org.carrel.base.json.RequiredFields;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.PublishedApp;

/// Defines the JSON messages and the handlers for calls about published apps.
public final class PublishMessages {
    private PublishMessages() {}

    @RequiredFields
    public record Build(PublishedApp app, Deployment deployment) {}

    public record BuildResponse(Optional<String> why) {}

    @RequiredFields
    public record StatusRequest(String deployment, int first, long waitMillis) {}

    public record MaybeStatus(Optional<PublishService.BuildStatus> status) {}

    @RequiredFields
    public record ArchiveRequest(Digest archive, long offset) {}

    /// @param bytes a piece of the archive, encoded as Base64 in JSON
    public record MaybePiece(Optional<byte[]> bytes) {}

    public record HoldResponse(boolean whole) {}
}
