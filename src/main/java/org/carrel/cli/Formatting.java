package org.carrel.cli;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.carrel.api.HomeReplicaInfo;
import org.carrel.api.QueueInfo;
import org.carrel.domain.DurationFormat;

/// Formats tables, times, sizes and colors for the terminal. Control characters in text from a server are replaced, so
/// that the text cannot inject terminal escape sequences.
public final class Formatting {
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

    private Formatting() {}

    /// Formats a table. Each column is as wide as its widest cell, columns are two spaces apart, and lines have no
    /// trailing spaces. Colors apply only to cells that name a state, such as `ready`.
    public static List<String> table(List<String> titles, List<List<String>> rows, boolean colours) {
        int columns = titles.size();
        int[] width = new int[columns];
        for (int c = 0; c < columns; c++) {
            width[c] = titles.get(c).length();
            for (List<String> row : rows) width[c] = Math.max(width[c], length(clean(row.get(c))));
        }
        List<String> lines = new ArrayList<>();
        lines.add(line(titles, width));
        for (List<String> row : rows) {
            List<String> cells = row.stream().map(Formatting::clean).toList();
            lines.add(colours ? coloured(line(cells, width), cells) : line(cells, width));
        }
        return lines;
    }

    public static String ago(Instant then, Instant now) {
        Duration since = Duration.between(then, now);
        if (since.isNegative()) return "in " + duration(since.negated());
        return since.compareTo(Duration.ofSeconds(2)) < 0 ? "just now" : duration(since) + " ago";
    }

    /// Formats a duration in the same way as the server.
    public static String duration(Duration length) {
        return DurationFormat.format(length);
    }

    /// Describes the location and the age of a home directory's replica.
    public static String replica(HomeReplicaInfo replica) {
        String missing = replica.missing() == null ? "" : ", missing " + clean(replica.missing());
        return clean(replica.node()) + " (" + ago(replica.at(), Instant.now()) + missing + ")";
    }

    static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
    }

    public static String bytes(long count) {
        double value = count;
        int unit = 0;
        while (value >= 1024 && unit < UNITS.size() - 1) {
            value /= 1024;
            unit++;
        }
        String format = value >= 100 || unit == 0 ? "%.0f %s" : "%.1f %s";
        return String.format(Locale.ROOT, format, value, UNITS.get(unit));
    }

    /// Replaces tabs with spaces, and other control characters with `?`.
    public static String clean(String text) {
        StringBuilder clean = new StringBuilder(text.length());
        text.codePoints().forEach(c -> {
            if (c == '\t') clean.append(' ');
            else if (Character.isISOControl(c) || Character.getType(c) == Character.FORMAT) clean.append('?');
            else clean.appendCodePoint(c);
        });
        return clean.toString();
    }

    private static String line(List<String> cells, int[] width) {
        StringBuilder line = new StringBuilder();
        for (int c = 0; c < cells.size(); c++) {
            String cell = cells.get(c);
            line.append(cell);
            if (c < cells.size() - 1) line.append(" ".repeat(width[c] - length(cell) + 2));
        }
        return line.toString().stripTrailing();
    }

    private static int length(String text) {
        return text.codePointCount(0, text.length());
    }

    private static String coloured(String line, List<String> cells) {
        for (String cell : cells) {
            int colour = switch (cell) {
                case "ready", "up" -> 32;
                case "reserved", "starting", "joining", "suspect", "launching", "booting" -> 33;
                case "unreachable" -> 31;
                case "assigned" -> 36;
                case "draining", "terminating", "can't start" -> 35;
                case "ended", "empty", "stopped" -> 90;
                default -> 0;
            };
            if (colour > 0)
                return line.replaceFirst("(?<= )" + cell + "\\b", "\u001b[" + colour + "m" + cell + "\u001b[0m");
        }
        return line;
    }

    /// Says why a session waits for an engine, with its place in the queue and the estimated start.
    static String queue(QueueInfo queue, Instant now) {
        String reason = clean(queue.reason());
        StringBuilder text =
                new StringBuilder("Waiting for the cluster: " + reason + (reason.endsWith(".") ? "" : "."));
        Integer ahead = queue.ahead();
        if (ahead != null) text.append(" Place in the queue: " + (ahead + 1) + ".");
        Instant start = queue.expectedStart();
        if (start != null && start.isAfter(now)) text.append(" Estimated start: " + ago(start, now) + ".");
        return text.toString();
    }
}
