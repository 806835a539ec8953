package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// What administrators see about a guest. A guest is a user who signed in directly to RStudio on a node, bypassing
/// Carrel.
/// @param account the user's system account
/// @param cpuPercent the CPU usage of all processes that the user started, as a percentage of one core
/// @param working whether R reports that it is computing
/// @param project the directory of the open project; absent if no project is open
@JsonInclude(JsonInclude.Include.NON_NULL)
public record GuestInfo(
        String node,
        String account,
        double cpuPercent,
        long memoryBytes,
        Instant since,
        boolean working,
        @Nullable String project) {}
