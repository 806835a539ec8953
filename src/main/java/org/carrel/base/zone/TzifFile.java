package org.carrel.base.zone;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.temporal.TemporalAdjusters;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads a file of `/usr/share/zoneinfo` in version 2 or later (RFC 9636, section 3).
final class TzifFile {
    private static final int MAGIC = 0x545a6966; // "TZif"
    private static final int HEADER_BYTES = 44;
    private static final int TYPE_BYTES = 6;
    private static final String NAME = "(?:<[^>]+>|[A-Za-z]+)";
    private static final String TIME = "[-+]?[\\d:]+";
    private static final String CHANGE = "M\\d+\\.\\d\\.\\d(?:/" + TIME + ")?";
    /// The rule for the time after the listed changes, such as `CET-1CEST,M3.5.0,M10.5.0/3`.
    private static final Pattern FOOTER =
            Pattern.compile("\n%1$s(%2$s)(?:%1$s(%2$s)?,(%3$s),(%3$s))?\n".formatted(NAME, TIME, CHANGE));

    private TzifFile() {}

    static OffsetChanges read(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        try {
            // The first block has the same data with 32-bit times.
            ByteBuffer block = afterBlock(bytes, Integer.BYTES);
            String footer = US_ASCII.decode(afterBlock(block, Long.BYTES)).toString();
            OffsetChanges changes = listedChanges(block);
            addYearlyChanges(footer, changes);
            return changes;
        } catch (IndexOutOfBoundsException | IllegalArgumentException | DateTimeException e) {
            throw new IOException("could not read the time zone file " + file, e);
        }
    }

    private static ByteBuffer afterBlock(ByteBuffer block, int timeBytes) {
        if (block.getInt(0) != MAGIC) throw new IllegalArgumentException("no TZif header");
        int indicators = block.getInt(20) + block.getInt(24);
        int leapSeconds = block.getInt(28) * (timeBytes + 4);
        int changes = block.getInt(32) * (timeBytes + 1);
        int types = block.getInt(36) * TYPE_BYTES;
        int names = block.getInt(40);
        int end = HEADER_BYTES + changes + types + names + leapSeconds + indicators;
        return block.slice(end, block.limit() - end);
    }

    private static OffsetChanges listedChanges(ByteBuffer block) {
        int count = block.getInt(32);
        int typeNumbers = HEADER_BYTES + count * Long.BYTES;
        int types = typeNumbers + count;
        OffsetChanges changes = new OffsetChanges(block.getInt(types));
        for (int i = 0; i < count; i++) {
            int type = Byte.toUnsignedInt(block.get(typeNumbers + i));
            changes.add(block.getLong(HEADER_BYTES + i * Long.BYTES), block.getInt(types + type * TYPE_BYTES));
        }
        return changes;
    }

    private static void addYearlyChanges(String footer, OffsetChanges changes) {
        Matcher rule = FOOTER.matcher(footer);
        if (!rule.matches()) throw new IllegalArgumentException("unsupported yearly rule");
        if (rule.group(3) == null) return;
        // POSIX counts offsets westwards.
        int standard = -seconds(rule.group(1));
        int daylight = rule.group(2) == null ? standard + 3600 : -seconds(rule.group(2));
        TreeMap<Long, Integer> sorted = new TreeMap<>();
        for (int year = OffsetChanges.FIRST_YEAR; year < OffsetChanges.END_YEAR; year++) {
            sorted.put(localTime(rule.group(3), year) - standard, daylight);
            sorted.put(localTime(rule.group(4), year) - daylight, standard);
        }
        sorted.forEach(changes::add);
    }

    /// @param change `Mmonth.week.weekday[/time]`, where week 5 is the last week and weekday 0 is Sunday
    private static long localTime(String change, int year) {
        String[] fields = change.substring(1).replace('.', '/').split("/", -1);
        int week = Integer.parseInt(fields[1]);
        DayOfWeek weekday = DayOfWeek.SUNDAY.plus(Integer.parseInt(fields[2]));
        LocalDate day = LocalDate.of(year, Integer.parseInt(fields[0]), 1)
                .with(TemporalAdjusters.dayOfWeekInMonth(week == 5 ? -1 : week, weekday));
        return day.toEpochDay() * OffsetChanges.DAY + seconds(fields.length > 3 ? fields[3] : "2");
    }

    /// @param time `[-]hours[:minutes[:seconds]]`
    private static int seconds(String time) {
        if (time.startsWith("-")) return -seconds(time.substring(1));
        String[] fields = (time + ":0:0").split(":", -1);
        return Integer.parseInt(fields[0]) * 3600 + Integer.parseInt(fields[1]) * 60 + Integer.parseInt(fields[2]);
    }
}
