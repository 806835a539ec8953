package org.carrel.feature.fronts.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// A connection to a TCP front, and the process that is dedicated to it.
/// @param id the ID for terminating the connection, made of the node and the PID; absent while the connection is
///     waiting
/// @param state `waiting`, `idle`, `busy`, or `left` if the client has disconnected; more values may be added
/// @param client the client's address and, if authenticated, its user; absent if no longer known
/// @param gateway the node to which the client connected
/// @param node the node on which the process runs
/// @param receivedBytes the bytes received from the client; this field and `sentBytes` are absent if the gateway did
///     not report them
/// @param cpuPercent the current CPU usage of the process and its descendants, as a percentage of one core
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
