package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A replica of a user's home directory.
/// @param node the node that stores the replica
/// @param at the time up to which the replica contains the user's changes
/// @param missing describes the files that could not be read
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HomeReplicaInfo(
        String node, Instant at, @Nullable String missing) {}
