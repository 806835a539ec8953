package org.carrel.feature.notices;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.config.CalendarReader;
import org.carrel.config.PortalReader;
import org.carrel.feature.notices.Notice.Kind;

/// `notices`: what all users are told, each under a name that only the file knows.
public final class NoticeReader {
    private static final int NOTICES_MOST = 20;

    private NoticeReader() {}

    /// `friday: {text: "Maintenance on Friday at 18:00", until: 2026-10-09T20:00, kind: warning}`
    public static List<Notice> read(SectionReader top) {
        SectionReader section = top.sectionOrEmpty("notices");
        if (section.keys().size() > NOTICES_MOST) {
            top.error("notices", "can have at most " + NOTICES_MOST + " notices");
            return List.of();
        }
        List<Notice> notices = new ArrayList<>();
        for (String name : List.copyOf(section.keys()))
            section.section(name).flatMap(NoticeReader::notice).ifPresent(notices::add);
        return notices;
    }

    private static Optional<Notice> notice(SectionReader section) {
        Map<String, String> translations = section.isSection("text") ? section.texts("text") : Map.of();
        Optional<String> text = translations.isEmpty()
                ? section.value("text", NoticeReader::text)
                : translations.values().stream().findFirst();
        boolean fits = true;
        for (Map.Entry<String, String> each : translations.entrySet())
            if (!PortalReader.languages().contains(each.getKey()) || !Notice.isText(each.getValue())) {
                section.error(
                        "text",
                        "has an invalid entry for \"" + SettingsTree.shown(each.getKey()) + "\"; the language must be "
                                + String.join(" or ", PortalReader.languages()) + ". The text must have 1 to "
                                + Notice.MOST + " characters");
                fits = false;
            }
        Optional<Instant> from = section.value("from", CalendarReader::instant);
        Optional<Instant> until = section.value("until", CalendarReader::instant);
        Kind kind = section.value("kind", NoticeReader::kind).orElse(Kind.INFO);
        section.done();
        if (!section.has("text")) section.error("text", "is missing; set it to the message that users should see");
        if (from.isPresent() && until.isPresent() && !from.get().isBefore(until.get())) {
            section.error("until", "must be later than the time in `from`");
            return Optional.empty();
        }
        return fits ? text.map(it -> new Notice(it, translations, kind, from, until)) : Optional.empty();
    }

    private static String text(String text) {
        if (!Notice.isText(text.strip()))
            throw new IllegalArgumentException("must have 1 to " + Notice.MOST + " characters, not " + text.length());
        return text.strip();
    }

    private static Kind kind(String word) {
        List<String> words = Arrays.stream(Kind.values()).map(Kind::word).toList();
        return Kind.of(word)
                .orElseThrow(() -> new InvalidValueException("must be " + String.join(" or ", words), word, words));
    }
}
