package org.carrel.feature.fronts.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// One connection of a front, and the process that serves it alone.
/// @param id            by which it can be ended: the node and the process's pid; absent while it waits
/// @param state         `waiting`, `idle`, `busy`; `left`: its client is gone. The list may grow
/// @param client        from where it comes, and as whom where that was proved; absent when nobody knows any more
/// @param gateway       the node its client came to
/// @param node          where its process runs
/// @param receivedBytes from the client; these and `sentBytes` are absent when its gateway doesn't tell
/// @param cpuPercent    of one core, just now, with all the process has begun
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ConnectionInfo(
        @Nullable String id,
        String app,
        String state,
        @Nullable String client,
        @Nullable String gateway,
        @Nullable String node,
        @Nullable String session,
        long ageSeconds,
        @Nullable Long receivedBytes,
        @Nullable Long sentBytes,
        @Nullable Long pid,
        @Nullable Double cpuPercent,
        @Nullable Long memoryBytes) {}
