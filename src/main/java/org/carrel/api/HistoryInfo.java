package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A list of sessions that have ended.
/// @param items the sessions, most recently ended first
/// @param silent the nodes that did not respond, whose sessions are missing
/// @param older the value of `before` for the next page, if this page is full
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HistoryInfo(
        List<SessionInfo> items,
        List<String> silent,
        @Nullable String older) {}
