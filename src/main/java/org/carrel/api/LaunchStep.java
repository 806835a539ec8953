package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// A progress event of a service launch, sent as the data of an event named `step`.
/// @param what `chosen`, `output`, `ready`, `failed`, `stopped` or `silent`; the final event is `done` or `short`
/// @param text the message, which does not include the node's name
@JsonInclude(JsonInclude.Include.NON_NULL)
public record LaunchStep(String what, @Nullable String node, String text) {}
