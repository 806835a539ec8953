package org.carrel.feature.fronts.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// A connection to a TCP front, and the process that serves it.
/// @param id the node name and the PID, such as `n2-4711`. Use this ID to close the connection. Absent while the
///     connection is waiting
/// @param state `waiting`, `idle`, `busy` or `left`. `left` means that the client has disconnected. More values may be
///     added
/// @param client the client's address, and the user name if the client authenticated. Absent if no longer known
/// @param gateway the node to which the client connected
/// @param node the node on which the process runs
/// @param receivedBytes the bytes received from the client. This field and `sentBytes` are absent if the gateway did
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
