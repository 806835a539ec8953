package org.carrel.feature.notices;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// A sentence to all users for some time, such as "Maintenance on Friday at 18:00".
/// @param text         1 to 400 characters
/// @param translations for readers of these languages instead, by their codes
/// @param from         empty: at once
/// @param until        empty: until it is taken back
public record Notice(
        String text, Map<String, String> translations, Kind kind, Optional<Instant> from, Optional<Instant> until) {
    public static final int MOST = 400;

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
                isText(text) && translations.values().stream().allMatch(Notice::isText),
                "a notice must have 1 to " + MOST + " characters");
        require(
                from.isEmpty() || until.isEmpty() || from.get().isBefore(until.get()),
                "a notice must start before it ends");
        translations = Map.copyOf(translations);
    }

    public static boolean isText(String text) {
        return !text.isBlank() && text.length() <= MOST;
    }

    public boolean isShownAt(Instant now) {
        return from.filter(now::isBefore).isEmpty()
                && until.filter(it -> !now.isBefore(it)).isEmpty();
    }
}
