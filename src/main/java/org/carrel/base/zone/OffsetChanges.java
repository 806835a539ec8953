package org.carrel.base.zone;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.TimeZone;

/// The changes of one zone's offset from UTC, in order. Times and offsets are in seconds.
final class OffsetChanges {
    /// Yearly changes are listed from the start of `FIRST_YEAR` to the start of `END_YEAR`.
    static final int FIRST_YEAR = 1970;

    static final int END_YEAR = 2100;
    static final long DAY = 86_400;

    private final List<ZoneOffsetTransition> changes = new ArrayList<>();
    private final ZoneOffset first;
    private ZoneOffset current;
    private long latest = Long.MIN_VALUE;

    OffsetChanges(int firstOffset) {
        first = ZoneOffset.ofTotalSeconds(firstOffset);
        current = first;
    }

    /// Searches for the changes, because a `TimeZone` does not list them.
    static OffsetChanges of(TimeZone zone) {
        OffsetChanges found = new OffsetChanges(zone.getOffset(0) / 1000);
        long end = LocalDate.of(END_YEAR, 1, 1).toEpochDay() * DAY;
        for (long day = 0; day < end; day += DAY) {
            if (zone.getOffset(day * 1000) == zone.getOffset((day + DAY) * 1000)) continue;
            for (long time = day; time <= day + DAY; time += 60) found.add(time, zone.getOffset(time * 1000) / 1000);
        }
        return found;
    }

    /// Sets the offset from `time` on. Ignores a time that is not after all earlier ones.
    void add(long time, int offset) {
        if (time <= latest) return;
        latest = time;
        if (offset == current.getTotalSeconds()) return;
        ZoneOffset next = ZoneOffset.ofTotalSeconds(offset);
        changes.add(ZoneOffsetTransition.of(LocalDateTime.ofEpochSecond(time, 0, current), current, next));
        current = next;
    }

    ZoneRules toRules(ZoneOffset standard) {
        return ZoneRules.of(standard, first, List.of(), changes, List.of());
    }
}
