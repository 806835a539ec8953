package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A session as the REST interface shows it. Absent fields are left out.
/// @param state       `reserved | starting | ready | draining | ended`; clients must bear new words
/// @param url         where it is used; absolute on its own origin, else a path
/// @param pid         of its main process
/// @param cpuPercent  of one core
/// @param memoryBytes proportional set size
/// @param cpuHistory  newest last, at most 60
/// @param lastInput   when its user last did something
/// @param project     what is being worked on, where the app says so: a directory
/// @param verdict     `keep | warn | stop`
/// @param reason      why it is kept, would be stopped, or ended; a sentence
/// @param stopsAt     when it would be stopped if nothing changes
/// @param stopsAnyway true: then it is stopped also when it is used
/// @param ahead       starts in line before it, while reserved
/// @param log         its last lines, when it ended by failing
/// @param silentSince since when its machine doesn't answer: the rest is as it was then
/// @param successor   id of another one with the same owner, app and name, which was begun while this one's machine was
///                    silent
/// @param choices     what it was begun with, where its app offers a choice
/// @param gpus        names of those that are its own
/// @param endedAt     when it was known to have ended
/// @param appOwners   present where its app is a published one: only these and administrators read its log
/// @param ownerName   the owner's real name, from a class list
/// @param version     the number of the published app's version that the session runs
/// @param failed      true if the session ended with an error, or has a `pageError`
/// @param pageError   the latest error that ended a page while the session kept running
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SessionInfo(
        String id,
        String app,
        String name,
        String owner,
        String node,
        String kind,
        String state,
        String url,
        Instant since,
        @Nullable Long pid,
        @Nullable Double cpuPercent,
        @Nullable Long memoryBytes,
        @Nullable List<Double> cpuHistory,
        @Nullable List<Long> memoryHistory,
        @Nullable Integer connections,
        @Nullable Instant lastInput,
        @Nullable String project,
        @Nullable String verdict,
        @Nullable String reason,
        @Nullable Instant stopsAt,
        @Nullable Boolean stopsAnyway,
        @Nullable Integer ahead,
        @Nullable List<String> log,
        @Nullable Instant silentSince,
        @Nullable String successor,
        @Nullable Map<String, String> choices,
        @Nullable List<String> gpus,
        @Nullable Instant endedAt,
        @Nullable List<String> appOwners,
        @Nullable String ownerName,
        @Nullable Integer version,
        @Nullable Boolean failed,
        @Nullable PageErrorInfo pageError) {
    /// @param message only for those who may read the session's log
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record PageErrorInfo(Instant at, @Nullable String message) {}
}
