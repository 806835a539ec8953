package org.carrel.feature.notices;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.carrel.feature.notices.Notice.Kind;
import org.jspecify.annotations.Nullable;

/// A notice that is shown to all users. Nodes also use this format to replicate notices.
/// @param text the text, of at most 400 characters
/// @param translations translations of the text, by language code
/// @param kind `info` or `warning`; defaults to `info`
/// @param from when the notice appears; if absent, it appears immediately
/// @param until when the notice expires; if absent, it stays until it is withdrawn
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

    /// @throws IllegalArgumentException if a field is invalid; the message gives the reason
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
