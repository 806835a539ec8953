package org.carrel.feature.publishing.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// A request to build a version of a published app if necessary, and optionally to make that version live.
/// @param version the version number; absent if the version has been deleted
/// @param preview whether the version is only built and not made live
/// @param builder the node that ran the build; absent if no build was needed or no node could run it
/// @param state `running | succeeded | failed`
/// @param error the reason for the failure, and what to do about it
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PublishedDeployment(
        String id,
        @Nullable Integer version,
        String by,
        Instant at,
        boolean preview,
        @Nullable String builder,
        String state,
        @Nullable String error,
        @Nullable Message errorMessage) {
    public static final String RUNNING = "running";
    public static final String SUCCEEDED = "succeeded";
    public static final String FAILED = "failed";
}
