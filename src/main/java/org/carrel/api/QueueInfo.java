package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The status of a session that waits for Kubernetes or Slurm to run it.
/// @param reason a sentence that says why the session waits
/// @param ahead the number of pods or jobs ahead of this one, if it is known
/// @param expectedStart the scheduler's estimate, which can move in either direction
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueueInfo(
        String reason,
        @Nullable Integer ahead,
        @Nullable Instant expectedStart,
        @Nullable Message reasonMessage) {}
