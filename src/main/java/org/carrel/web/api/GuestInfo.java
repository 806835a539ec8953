package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Somebody who works on a node beside its sessions, as the REST interface shows it to administrators: signed in to
/// RStudio itself.
/// @param account of the machine
/// @param cpuPercent of one core, everything they started included
/// @param working R says that it computes
/// @param project a directory; absent where none is open
@JsonInclude(JsonInclude.Include.NON_NULL)
public record GuestInfo(
        String node,
        String account,
        double cpuPercent,
        long memoryBytes,
        Instant since,
        boolean working,
        @Nullable String project) {}
