package org.carrel.feature.publishing.schedules;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Requests a run with other parameters than those of the schedule.
///
/// @param parameters all parameters that differ from the report's defaults
public record CustomRunRequest(@Nullable Map<String, Object> parameters) {}
