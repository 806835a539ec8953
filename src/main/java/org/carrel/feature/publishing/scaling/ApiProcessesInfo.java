package org.carrel.feature.publishing.scaling;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The processes of a published API.
/// @param limit the highest `max` that the administrator allows
/// @param problem why a process recently failed or could not start
/// @param processes the running and recently ended processes, newest first
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ApiProcessesInfo(
        int min,
        int max,
        int limit,
        @Nullable String problem,
        @Nullable Message problemMessage,
        List<ApiProcessInfo> processes) {
    /// @param id the session ID, which gives access to the log
    /// @param state `starting`, `ready`, `stopping`, `ended`, `failed` or `unreachable`
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ApiProcessInfo(
            String id, String node, String state, @Nullable Integer version, Instant since) {}
}
