package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// How it stands with somebody who waits.
/// @param kind     a word, as in `Problem.type`: `in-line`, `at-limit`, `looking`, `holder-silent`, `home-away`,
///                 `machine`
/// @param sentence the same for people
/// @param position in line; 1 is next
/// @param expected how long it will take yet, when that is known
@JsonInclude(JsonInclude.Include.NON_NULL)
public record LineInfo(
        String kind,
        String sentence,
        @Nullable Integer position,
        @Nullable WaitInfo expected) {}
