package org.carrel.feature.notices;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// An announcement that is shown to all users for a period, such as "Maintenance on Friday at 18:00".
/// @param text the announcement, 1 to 400 characters
/// @param translations the translated texts, keyed by language code
/// @param from when the notice appears, or empty for immediately
/// @param until when the notice disappears, or empty to show it until it is withdrawn
public record Notice(
        String text, Map<String, String> translations, Kind kind, Optional<Instant> from, Optional<Instant> until) {
    public static final int MAX_LENGTH = 400;

    public enum Kind {
        INFO,
        WARNING;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        public static Optional<Kind> of(String word) {
            return Arrays.stream(values()).filter(it -> it.word().equals(word)).findFirst();
        }
    }

    public Notice {
        require(
                isValidText(text) && translations.values().stream().allMatch(Notice::isValidText),
                "a notice must have 1 to " + MAX_LENGTH + " characters");
        require(
                from.isEmpty() || until.isEmpty() || from.get().isBefore(until.get()),
                "a notice must start before it ends");
        translations = Map.copyOf(translations);
    }

    public static boolean isValidText(String text) {
        return !text.isBlank() && text.length() <= MAX_LENGTH;
    }

    public boolean isShownAt(Instant now) {
        return from.filter(now::isBefore).isEmpty()
                && until.filter(it -> !now.isBefore(it)).isEmpty();
    }
}
