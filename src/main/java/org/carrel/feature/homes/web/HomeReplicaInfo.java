package org.carrel.feature.homes.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A second copy of a user's files.
/// @param node    that keeps it
/// @param at      what was written until then is in it
/// @param missing what could not be read
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HomeReplicaInfo(
        String node, Instant at, @Nullable String missing) {}
