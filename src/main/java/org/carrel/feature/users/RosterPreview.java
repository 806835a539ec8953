package org.carrel.feature.users;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.carrel.cli.Formatting;
import org.carrel.feature.users.roster.RosterInfo;
import org.carrel.feature.users.roster.RosterInfo.RosterColumnInfo;
import org.carrel.feature.users.roster.RosterLine;

/// The preview that `carrel user import` prints before it asks for confirmation.
record RosterPreview(RosterInfo plan) {
    /// The number of rows after which the table is truncated. Rows that are skipped or have a note are always
    /// shown.
    private static final int MAX_ORDINARY_ROWS = 40;

    long changes() {
        return count("new") + count("changed");
    }

    int invited() {
        return Objects.requireNonNullElse(plan.invited(), 0);
    }

    List<String> lines(boolean colours) {
        List<String> lines = new ArrayList<>(columns());
        if (plan.guessed() != null)
            lines.add("Carrel guessed that the file's encoding is " + Formatting.clean(plan.guessed())
                    + ". If names look wrong, save the file as \"CSV UTF-8\".");
        lines.addAll(table(colours));
        for (RosterLine line : plan.items())
            if (line.note() != null)
                lines.add(
                        Formatting.clean("Check line " + line.line() + " (" + line.user() + "): " + line.note() + "."));
        lines.add("New users: " + count("new") + ", updated: " + count("changed") + ", unchanged: " + count("same")
                + ", skipped: " + count("skipped") + ".");
        if (invited() > 0)
            lines.add("Existing users who have no password yet and will get a new link: " + invited() + ".");
        return lines;
    }

    private List<String> columns() {
        List<RosterColumnInfo> columns = plan.columns();
        // COMPAT(c597d6f5): Older servers do not report the columns.
        if (columns == null) return List.of();
        if (columns.isEmpty())
            return List.of("The file has no header row, so it was read as a list of users or email addresses.");
        StringJoiner used = new StringJoiner(", ").setEmptyValue("none");
        StringJoiner ignored = new StringJoiner(", ").setEmptyValue("none");
        for (RosterColumnInfo column : columns) {
            String title = "\"" + column.title() + "\"";
            if (column.readAs().isEmpty()) ignored.add(title);
            else
                used.add(title + " as "
                        + column.readAs().stream()
                                .map(RosterPreview::fieldLabel)
                                .collect(Collectors.joining(" and ")));
        }
        String header = Objects.equals(plan.headerLine(), 1)
                ? ""
                : " The header is on line " + plan.headerLine() + "; the lines above it are not imported.";
        return List.of(Formatting.clean("Columns read: " + used + ". Ignored or empty: " + ignored + "." + header));
    }

    private static String fieldLabel(String field) {
        return switch (field) {
            case "user" -> "user name";
            case "number" -> "student number";
            case "email" -> "email address";
            default -> field.replace('-', ' ');
        };
    }

    private List<String> table(boolean colours) {
        List<List<String>> rows = new ArrayList<>();
        int hidden = 0;
        for (RosterLine line : plan.items()) {
            if (line.what().equals("same")) continue;
            if (line.why() != null || line.note() != null || rows.size() < MAX_ORDINARY_ROWS) rows.add(row(line));
            else hidden++;
        }
        if (rows.isEmpty()) return List.of();
        List<String> lines =
                new ArrayList<>(Formatting.table(List.of("LINE", "WHAT", "USER", "NAME", "GROUPS"), rows, colours));
        if (hidden > 0) lines.add("New or updated users that are not shown: " + hidden + ".");
        return lines;
    }

    private static List<String> row(RosterLine line) {
        return List.of(
                line.line() == 0 ? "" : Integer.toString(line.line()),
                line.what(),
                Objects.requireNonNullElse(line.user(), ""),
                Objects.requireNonNullElse(line.name(), ""),
                line.why() == null ? String.join(",", line.groups()) : line.why());
    }

    private long count(String action) {
        return plan.items().stream().filter(it -> it.what().equals(action)).count();
    }
}
