package org.carrel.feature.notices;

import static org.carrel.base.yaml.ValueType.constantOf;
import static org.carrel.base.yaml.ValueType.mapOf;
import static org.carrel.base.yaml.ValueType.namedSections;
import static org.carrel.base.yaml.ValueType.parsedBy;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.ValueType;
import org.carrel.config.CalendarReader;
import org.carrel.config.PortalReader;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.feature.notices.Notice.Kind;

/// Reads the `notices` section, which contains messages for all users. A notice's name is used only within the settings
/// file.
public final class NoticeReader {

    private static final int MAX_NOTICES = 20;

    private static final Setting<Void> NOTICES = Setting.of("notices", namedSections())
            .scope(SettingScope.GATEWAYS)
            .live()
            .help("Messages for all users, each under a name that you choose.");
    private static final Setting<Map<String, String>> TEXT = NOTICES.declare(
                    "text", mapOf(ValueType.text()).or(ValueType.text()))
            .describeDefault("required")
            .help("The text of the notice, up to 400 characters. To translate a notice, give one text for each"
                    + " language: `{en: Closed on Monday, fr: Fermé lundi}`.");
    private static final Setting<Kind> KIND = NOTICES.declare("kind", constantOf(Kind.class))
            .byDefault(Kind.INFO)
            .help("The style of the notice: `info` or `warning`.");
    private static final Setting<Instant> FROM = NOTICES.declare("from", parsedBy(CalendarReader::instant))
            .help("The time at which the notice appears, such as `2026-10-09T18:00`, in the node's time zone.");
    private static final Setting<Instant> UNTIL = NOTICES.declare("until", parsedBy(CalendarReader::instant))
            .help("The time at which the notice disappears, in the node's time zone.");

    public static final SettingsSection<List<Notice>> SECTION = new SettingsSection<>(NOTICES) {

        @Override
        protected List<Notice> read(SectionReader top, Path base, Settings core) {
            return List.copyOf(NoticeReader.read(top));
        }
    };

    private NoticeReader() {}

    /// Reads entries such as `friday: {text: "Maintenance on Friday at 18:00", until: 2026-10-09T20:00, kind:
    /// warning}`.
    private static List<Notice> read(SectionReader top) {
        SectionReader section = top.sectionOrEmpty(NOTICES);
        if (section.keys().size() > MAX_NOTICES) {
            top.error(NOTICES, "can have at most " + MAX_NOTICES + " notices");
            return List.of();
        }
        List<Notice> notices = new ArrayList<>();
        for (String name : List.copyOf(section.keys()))
            section.section(NOTICES.entry(name)).flatMap(NoticeReader::notice).ifPresent(notices::add);
        return notices;
    }

    private static Optional<Notice> notice(SectionReader section) {
        Map<String, String> translations = section.isSection(TEXT) ? section.get(TEXT) : Map.of();
        Optional<String> text = translations.isEmpty()
                ? section.value(TEXT, NoticeReader::text)
                : translations.values().stream().findFirst();
        boolean isValid = true;
        for (Map.Entry<String, String> each : translations.entrySet())
            if (!PortalReader.languages().contains(each.getKey()) || !Notice.isValidText(each.getValue())) {
                section.error(
                        TEXT,
                        "has an invalid entry for \"" + SettingsTree.forDisplay(each.getKey())
                                + "\"; the language must be "
                                + String.join(" or ", PortalReader.languages()) + ". The text must have 1 to "
                                + Notice.MAX_LENGTH + " characters");
                isValid = false;
            }
        Optional<Instant> from = section.find(FROM);
        Optional<Instant> until = section.find(UNTIL);
        Kind kind = section.get(KIND);
        section.rejectUnknownKeys();
        if (!section.has(TEXT)) section.error(TEXT, "is missing; set it to the message that users should see");
        if (from.isPresent() && until.isPresent() && !from.get().isBefore(until.get())) {
            section.error(UNTIL, "must be later than the time in `from`");
            return Optional.empty();
        }
        return isValid ? text.map(it -> new Notice(it, translations, kind, from, until)) : Optional.empty();
    }

    private static String text(String text) {
        if (!Notice.isValidText(text.strip()))
            throw new IllegalArgumentException(
                    "must have 1 to " + Notice.MAX_LENGTH + " characters, not " + text.length());
        return text.strip();
    }
}
