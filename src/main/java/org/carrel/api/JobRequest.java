package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/jobs`.
/// @param app the ID of the editor whose packages and limits the job gets; required
/// @param command the program and its arguments; required
/// @param directory the working directory, absolute or relative to the home; defaults to the home
/// @param timeLimitSeconds defaults to one day, or to `max-life` if that is shorter
/// @param choices see `StartRequest`, also for `node` and `queue`
/// @param ticket a random ID. All requests with the same app and ticket run at most one job
/// @param first true if the ticket has never been sent before. Otherwise the job waits until all nodes respond
@JsonInclude(JsonInclude.Include.NON_NULL)
public record JobRequest(
        @Nullable String app,
        @Nullable List<String> command,
        @Nullable String directory,
        @Nullable Long timeLimitSeconds,
        @Nullable Map<String, String> choices,
        @Nullable String node,
        @Nullable Boolean queue,
        @Nullable String ticket,
        @Nullable Boolean first) {}
