package org.carrel.feature.publishing.schedules;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A run and its log in the REST API. The app's secrets are redacted from the log.
/// @param lines the log, or only its last lines while the run is in progress
/// @param waiting why the run's process has not started; absent unless the run waits on its node
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RunDetails(
        RunInfo run, List<String> lines, @Nullable String waiting) {}
