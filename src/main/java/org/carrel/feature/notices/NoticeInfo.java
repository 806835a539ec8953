package org.carrel.feature.notices;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.carrel.feature.notices.Notice.Kind;
import org.jspecify.annotations.Nullable;

/// What all users are told; nodes tell it each other in the same words.
/// @param text         at most 400 characters
/// @param translations for readers of these languages instead, by their codes
/// @param kind         `info` or `warning`; absent: `info`
/// @param from         absent: at once
/// @param until        absent: until it is taken back
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NoticeInfo(
        String text,
        @Nullable Map<String, String> translations,
        @Nullable String kind,
        @Nullable Instant from,
        @Nullable Instant until) {
    public static NoticeInfo of(Notice notice) {
        return new NoticeInfo(
                notice.text(),
                notice.translations().isEmpty() ? null : notice.translations(),
                notice.kind().word(),
                notice.from().orElse(null),
                notice.until().orElse(null));
    }

    /// @throws IllegalArgumentException with a sentence, when it makes no sense
    public Notice notice() {
        String word = Objects.requireNonNullElse(kind, Kind.INFO.word());
        return new Notice(
                Objects.requireNonNullElse(text, ""),
                Objects.requireNonNullElse(translations, Map.of()),
                Kind.of(word)
                        .orElseThrow(
                                () -> new IllegalArgumentException("the field `kind` must be `info` or `warning`")),
                Optional.ofNullable(from),
                Optional.ofNullable(until));
    }
}
