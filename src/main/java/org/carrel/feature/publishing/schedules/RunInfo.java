package org.carrel.feature.publishing.schedules;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.Map;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.runs.Run;
import org.carrel.feature.publishing.runs.RunParameters;
import org.carrel.feature.publishing.runs.RunResult;
import org.jspecify.annotations.Nullable;

/// A run in the REST API.
/// @param state `running | succeeded | failed`
/// @param due the scheduled time, or the time of the request
/// @param by the user who requested the run; absent for a scheduled run
/// @param version the version number; absent if the version has been deleted
/// @param node absent until a node has been chosen
/// @param interruptions how often the run had to start again because its node stopped responding
/// @param parameters absent if the run uses the report's defaults
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RunInfo(
        String id,
        String state,
        Instant due,
        @Nullable String by,
        @Nullable Integer version,
        @Nullable String node,
        Instant started,
        @Nullable Instant finished,
        int interruptions,
        boolean hasOutput,
        @Nullable String error,
        @Nullable Message errorMessage,
        @Nullable Map<String, Object> parameters) {
    static RunInfo of(PublishedApp app, Run run) {
        return new RunInfo(
                run.id(),
                run.result().map(it -> it.succeeded() ? "succeeded" : "failed").orElse("running"),
                run.due(),
                run.requestedBy().map(UserId::value).orElse(null),
                app.history().version(run.version()).map(AppVersion::number).orElse(null),
                run.claim().node().map(NodeName::value).orElse(null),
                run.claim().at(),
                run.result().map(RunResult::at).orElse(null),
                run.claim().interruptions(),
                run.output().isPresent(),
                run.result().flatMap(RunResult::error).orElse(null),
                run.result().flatMap(RunResult::errorMessage).orElse(null),
                run.parameters().map(RunParameters::values).orElse(null));
    }
}
