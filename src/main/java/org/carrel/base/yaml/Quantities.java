package org.carrel.base.yaml;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses and formats human-readable sizes, durations and core counts. The parsing methods throw
/// `InvalidValueException` for invalid text.
public final class Quantities {
    private static final Pattern SIZE =
            Pattern.compile("(\\d{1,12}(?:\\.\\d{1,3})?)\\s*([KMGT]?)(?:i?B|(?<=[KMGT])i)?", Pattern.CASE_INSENSITIVE);
    private static final Pattern PERCENT = Pattern.compile("(\\d{1,3}(?:\\.\\d{1,2})?)\\s*%");
    private static final Pattern DURATION =
            Pattern.compile("(?:(\\d{1,4})d)?(?:(\\d{1,5})h)?(?:(\\d{1,6})m)?(?:(\\d{1,8})s)?(?:(\\d{1,8})ms)?");
    private static final Pattern AMOUNT = Pattern.compile("\\d{1,5}(\\.\\d{1,3})?");

    private Quantities() {}

    /// Parses a size such as `512M`, `2G`, `1.5GiB`, `4Gi` or `1048576`. Units are powers of 1024.
    public static long bytes(String text) {
        Matcher matcher = SIZE.matcher(text.strip());
        if (!matcher.matches()) throw new InvalidValueException("must be a size such as 512M or 2G", text);
        int power = " KMGT"
                .indexOf(matcher.group(2).isEmpty() ? " " : matcher.group(2).toUpperCase(Locale.ROOT));
        BigDecimal bytes = new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(1L << 10 * power));
        if (bytes.compareTo(BigDecimal.valueOf(1L << 50)) > 0)
            throw new InvalidValueException("must be a size of at most 1024T", text);
        return bytes.setScale(0, RoundingMode.DOWN).longValueExact();
    }

    /// Parses a size, or a percentage of `whole` from `1%` to `100%`.
    public static long bytesOf(String text, long whole) {
        Matcher matcher = PERCENT.matcher(text.strip());
        if (!matcher.matches()) return bytes(text);
        BigDecimal percent = new BigDecimal(matcher.group(1));
        if (percent.compareTo(BigDecimal.ONE) < 0 || percent.compareTo(BigDecimal.valueOf(100)) > 0)
            throw new InvalidValueException("must be a percentage from 1% to 100%", text);
        return percent.multiply(BigDecimal.valueOf(whole))
                .divide(BigDecimal.valueOf(100), RoundingMode.DOWN)
                .longValueExact();
    }

    /// Parses a duration such as `90s`, `30m`, `1h`, `1h30m`, `2d` or `500ms`. Every number except 0 requires a
    /// unit.
    public static Duration duration(String text) {
        String word = text.strip();
        if (word.equals("0")) return Duration.ZERO;
        Matcher matcher = DURATION.matcher(word);
        if (word.isEmpty() || !matcher.matches()) {
            String hint =
                    word.matches("\\d+") ? "; add a unit, such as " + word + "s, " + word + "m or " + word + "h" : "";
            throw new IllegalArgumentException(
                    new InvalidValueException("must be a duration such as 90s, 30m, 1h or 2d", text).getMessage()
                            + hint);
        }
        return Duration.ofDays(number(matcher.group(1)))
                .plusHours(number(matcher.group(2)))
                .plusMinutes(number(matcher.group(3)))
                .plusSeconds(number(matcher.group(4)))
                .plusMillis(number(matcher.group(5)));
    }

    /// Parses a number of cores, such as `2` or `0.25`, into thousandths of a core.
    public static int cpuMillis(String text) {
        if (!AMOUNT.matcher(text.strip()).matches())
            throw new InvalidValueException("must be a number of cores such as 2 or 0.25", text);
        return new BigDecimal(text.strip()).movePointRight(3).intValueExact();
    }

    private static long number(@org.jspecify.annotations.Nullable String digits) {
        return digits == null ? 0 : Long.parseLong(digits);
    }

    /// Formats a duration in the syntax of the settings file, for use in messages.
    public static String format(Duration duration) {
        if (duration.isZero()) return "0s";
        return (part(duration.toDaysPart(), "d")
                        + part(duration.toHoursPart(), "h")
                        + part(duration.toMinutesPart(), "m")
                        + part(duration.toSecondsPart(), "s")
                        + part(duration.toMillisPart(), "ms"))
                .strip();
    }

    /// Formats a size in the syntax of the settings file, for use in messages.
    public static String format(long bytes) {
        String units = "KMGT";
        for (int power = 4; power > 0; power--) {
            long unit = 1L << 10 * power;
            if (bytes >= unit && bytes % unit == 0) return bytes / unit + units.substring(power - 1, power);
        }
        return Long.toString(bytes);
    }

    private static String part(long amount, String unit) {
        return amount == 0 ? "" : amount + unit;
    }

    /// Parses a duration from `min` to `max`.
    /// @param alternative follows the range in the error message, such as ", or never"
    public static Duration durationBetween(String text, Duration min, Duration max, String alternative) {
        Duration duration = duration(text);
        if (duration.compareTo(min) < 0 || duration.compareTo(max) > 0)
            throw new InvalidValueException("must be from " + format(min) + " to " + format(max) + alternative, text);
        return duration;
    }

    /// Checks the range of a size that was written as `text`.
    public static long bounded(long bytes, long min, long max, String text) {
        if (bytes < min) throw new InvalidValueException("must be at least " + format(min), text);
        if (bytes > max) throw new InvalidValueException("must be at most " + format(max), text);
        return bytes;
    }
}
