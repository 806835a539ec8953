package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An event in the timeline of `node`, such as a restart. The event is reported as the server that handles the API
/// request observed it.
/// @param what `seen`, `became`, `restarted`, `version` or `gone`; more values may be added
/// @param state the state of `node`, for `seen` and `became` events
/// @param version the Carrel version of `node`, for `version` events
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HappenedInfo(
        Instant time,
        String node,
        String what,
        @Nullable String state,
        @Nullable String version) {}
