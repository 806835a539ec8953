package org.carrel.config;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.machine.SlotToken;

/// Reads the `calendar` setting of a pool or of an app's warm sessions, which lists the times when users are expected.
public final class CalendarReader {
    private static final int MAX_ENTRIES = 1000;
    private static final int MAX_WEEKS = 53;

    private CalendarReader() {}

    /// Reads entries such as `Statistics 1: {from: 2026-10-05T09:00, until: 2026-10-05T12:00, users: 40, weeks:
    /// 14}`.
    public static List<ExpectedUsers> read(SectionReader parent) {
        SectionReader calendar = parent.sectionOrEmpty("calendar");
        List<ExpectedUsers> all = new ArrayList<>();
        for (String title : List.copyOf(calendar.keys())) {
            Optional<SectionReader> entry = calendar.section(title);
            if (entry.isEmpty()) continue;
            SectionReader section = entry.get();
            Optional<LocalDateTime> from = section.value("from", CalendarReader::time);
            Optional<LocalDateTime> until = section.value("until", CalendarReader::time);
            int users = section.number("users", 1, SlotToken.MAX_SLOTS, 1);
            int weeks = section.number("weeks", 1, MAX_WEEKS, 1);
            for (String key : List.of("from", "until", "users"))
                if (!section.has(key))
                    section.error(
                            key, "is missing; each calendar entry requires the settings `from`, `until` and `users`");
            section.rejectUnknownKeys();
            if (from.isEmpty() || until.isEmpty()) continue;
            if (!from.get().isBefore(until.get())) {
                section.error("until", "must be later than the time in `from`");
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
                "calendar",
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
