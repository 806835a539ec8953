package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An event in a node's timeline, as observed by the responding node.
/// @param what `seen`, `became`, `restarted`, `version` or `gone`; more values may be added
/// @param state the node's state, for `seen` and `became` events
/// @param version the node's Carrel version, for `version` events
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HappenedInfo(
        Instant time,
        String node,
        String what,
        @Nullable String state,
        @Nullable String version) {}
