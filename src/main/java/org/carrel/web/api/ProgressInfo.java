package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How far a start has come: the data of an event named `progress`.
/// @param stage    `reserved | queued | fetching | starting | answering | ready | failed`
/// @param ahead    starts in line before this one
/// @param percent  of the image, or the files of a published app, being fetched
/// @param sentence why it failed
/// @param log      its last lines, when it failed
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ProgressInfo(
        String stage,
        int ahead,
        @Nullable Integer percent,
        @Nullable String sentence,
        @Nullable List<String> log) {}
