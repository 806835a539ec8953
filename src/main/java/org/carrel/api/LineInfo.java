package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The status of a user who is waiting for a session.
/// @param kind the reason code, as in `Problem.type`: `in-line`, `at-limit`, `looking`, `holder-silent`, `home-away`,
///     `moving-home` or `machine`
/// @param sentence the reason as a human-readable message
/// @param position the queue position; 1 is next
/// @param expected the estimated remaining wait, if known
/// @param percent the progress of a move of the user's home
/// @param actions what the user can do instead of waiting: `elsewhere` starts the session on another node, and
///     `replica` continues with a replica of the home, if there is one
@JsonInclude(JsonInclude.Include.NON_NULL)
public record LineInfo(
        String kind,
        String sentence,
        @Nullable Integer position,
        @Nullable WaitInfo expected,
        @Nullable Message sentenceMessage,
        @Nullable Integer percent,
        @Nullable List<String> actions) {
    public LineInfo(String kind, Message sentence, @Nullable Integer position, @Nullable WaitInfo expected) {
        this(kind, sentence.text(), position, expected, sentence.toField(), null, null);
    }
}
