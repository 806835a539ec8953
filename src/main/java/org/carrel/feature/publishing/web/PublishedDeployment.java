package org.carrel.feature.publishing.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Somebody's wish that a version be built, where it isn't yet, and perhaps be the live one.
/// @param version its number; absent when it is no longer kept
/// @param preview the version was only to be made ready
/// @param builder the machine; absent where nothing had to be built, or none could
/// @param state   `running | succeeded | failed`
/// @param error   why it failed, with the next step
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PublishedDeployment(
        String id,
        @Nullable Integer version,
        String by,
        Instant at,
        boolean preview,
        @Nullable String builder,
        String state,
        @Nullable String error) {
    public static final String RUNNING = "running";
    public static final String SUCCEEDED = "succeeded";
    public static final String FAILED = "failed";
}
