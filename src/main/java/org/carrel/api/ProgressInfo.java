package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The progress of a starting session, sent as the data of an event named `progress`.
/// @param stage `reserved | queued | fetching | starting | waiting | answering | ready | failed`
/// @param ahead the number of sessions that are queued to start before this one
/// @param percent the download progress of the container image or of the published app's files
/// @param sentence the error message, if the session failed to start
/// @param log the last lines of the session's log, if the session failed to start
/// @param queue why the session waits, in the stage `waiting`
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ProgressInfo(
        String stage,
        int ahead,
        @Nullable Integer percent,
        @Nullable String sentence,
        @Nullable List<String> log,
        @Nullable QueueInfo queue,
        @Nullable Message sentenceMessage) {}
