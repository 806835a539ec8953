package org.carrel.config;

import static org.carrel.base.yaml.ValueType.namedSections;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.parsedBy;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.machine.SlotToken;

/// Reads the `calendar` setting of a pool or of an app's warm sessions, which lists the times when users are expected.
public final class CalendarReader {
    private static final int MAX_ENTRIES = 1000;
    private static final int MAX_WEEKS = 53;

    public static final Setting<Void> CALENDAR = Setting.of("calendar", namedSections())
            .help("A timetable of classes. Carrel prepares [warm sessions](quick-starts.md#warm-sessions) or a"
                    + " pool's machines before each class begins.");
    private static final Setting<LocalDateTime> FROM = CALENDAR.declare("from", parsedBy(CalendarReader::time))
            .describeDefault("required")
            .help("The start of the first class, in the node's time zone.");
    private static final Setting<LocalDateTime> UNTIL = CALENDAR.declare("until", parsedBy(CalendarReader::time))
            .describeDefault("required")
            .help("The end of the first class, in the node's time zone.");
    private static final Setting<Integer> USERS = CALENDAR.declare("users", number(1, SlotToken.MAX_SLOTS))
            .describeDefault("required")
            .help("The expected number of users, from {range}.");
    private static final Setting<Integer> WEEKS = CALENDAR.declare("weeks", number(1, MAX_WEEKS))
            .byDefault(1)
            .help("The number of consecutive weeks in which the class takes place, up to 53.");

    private CalendarReader() {}

    /// Reads entries such as `Statistics 1: {from: 2026-10-05T09:00, until: 2026-10-05T12:00, users: 40, weeks:
    /// 14}`.
    public static List<ExpectedUsers> read(SectionReader parent) {
        SectionReader calendar = parent.sectionOrEmpty(CALENDAR);
        List<ExpectedUsers> all = new ArrayList<>();
        for (String title : List.copyOf(calendar.keys())) {
            Optional<SectionReader> entry = calendar.section(CALENDAR.entry(title));
            if (entry.isEmpty()) continue;
            SectionReader section = entry.get();
            Optional<LocalDateTime> from = section.find(FROM);
            Optional<LocalDateTime> until = section.find(UNTIL);
            int users = section.find(USERS).orElse(1);
            int weeks = section.get(WEEKS);
            for (Setting<?> key : List.of(FROM, UNTIL, USERS))
                if (!section.has(key))
                    section.error(
                            key, "is missing; each calendar entry requires the settings `from`, `until` and `users`");
            section.rejectUnknownKeys();
            if (from.isEmpty() || until.isEmpty()) continue;
            if (!from.get().isBefore(until.get())) {
                section.error(UNTIL, "must be later than the time in `from`");
                continue;
            }
            for (int week = 0; week < weeks; week++)
                all.add(new ExpectedUsers(
                        title,
                        local(from.get().plusWeeks(week)),
                        local(until.get().plusWeeks(week)),
                        users));
        }
        if (all.size() <= MAX_ENTRIES) return all;
        parent.error(
                CALENDAR,
                "can have at most " + MAX_ENTRIES + " entries; each week of a repeating entry counts as one entry");
        return List.of();
    }

    private static LocalDateTime time(String text) {
        try {
            return LocalDateTime.parse(text.replace(' ', 'T'));
        } catch (DateTimeParseException invalid) {
            throw new InvalidValueException("must be a local date and time such as 2026-10-05T09:00", text);
        }
    }

    public static Instant instant(String text) {
        return local(time(text));
    }

    /// Interprets the time in the local time zone, so that a weekly class keeps its hour across daylight saving
    /// changes.
    private static Instant local(LocalDateTime time) {
        return time.atZone(ZoneId.systemDefault()).toInstant();
    }
}
