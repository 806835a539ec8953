package org.carrel.feature.publishing.schedules;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The state of an app's schedule in the REST API.
/// @param schedule absent if the app has no schedule
/// @param next the next scheduled time; absent if there is no schedule, or a problem
/// @param problem the reason why the app cannot run now
/// @param minInterval the shortest interval that the server allows, in minutes
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ScheduleInfo(
        @Nullable ScheduleSpec schedule,
        @Nullable Instant next,
        @Nullable String problem,
        @Nullable Message problemMessage,
        long minInterval) {}
