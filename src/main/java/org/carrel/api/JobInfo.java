package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The details of a session of the kind `job`.
/// @param command present only for the job's owner and for administrators, as is `directory`
/// @param exitStatus present if the command ended by itself: the exit code, or 128 plus the signal number
/// @param duplicates the IDs of other jobs that the same request started in a network partition; absent if none
@JsonInclude(JsonInclude.Include.NON_NULL)
public record JobInfo(
        @Nullable List<String> command,
        @Nullable String directory,
        long timeLimitSeconds,
        @Nullable Integer exitStatus,
        @Nullable List<String> duplicates) {}
